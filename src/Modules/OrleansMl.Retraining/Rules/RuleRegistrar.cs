using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.PersonalData;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Versions;
using OrleansMl.Retraining.Core;
using OrleansMl.Retraining.Core.Rules;
using OrleansMl.Retraining.Core.Tables;
using OrleansMl.Retraining.Steps;
using OrleansMl.Services.Features;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Retraining.Rules;

/// <summary>Registers the versions that stand for an application's rule; see <see cref="RuleVersions"/>.</summary>
internal sealed class RuleRegistrar(
    IGrainFactory grains,
    IArtifactStore artifacts,
    IOutcomeRowStore store,
    FeatureViews views,
    IProjects projects,
    RoutePush push,
    IClusterUpgrade? upgrade = null
)
{
    private const int MaxColumns = 1_000;

    /// <inheritdoc cref="IModelRetrainingGrain.RegisterRuleAsync"/>
    public async Task<ModelVersionSnapshot> RegisterAsync(
        string model,
        RuleRegistration request,
        string by,
        CancellationToken cancellationToken
    )
    {
        var config = Check(model, request);
        if (upgrade is not null && await upgrade.IsOpenAsync(cancellationToken))
            throw new ConflictException(
                "A silo of the previous release cannot serve a rule. Register it after 'oml upgrade finish'."
            );

        var grain = grains.GetGrain<IModelGrain>(model);
        var before = await grain.GetAsync(cancellationToken);
        var known =
            before is not null && before.Aliases.TryGetValue(RuleAlias.Name, out var number)
                ? await grain.GetVersionAsync(number, cancellationToken)
                : null;
        var signature = await DescribeAsync(config, request, cancellationToken);
        if (
            known is { Lineage.IsRule: true }
            && known.Lineage.Config == request.Config
            && HaveSameInputs(known.Signature, signature)
        )
            return known;

        // The alias moves last, so a call that was interrupted finds the same command.
        var command = Derivations.HashOf([request.Config, $"{known?.Id}"])[..32];
        var version = await CreateAsync(
            $"rule/{command}",
            config,
            signature,
            rows: null,
            by,
            cancellationToken
        );
        await ServeAsync(version.Id, command, by, cancellationToken);
        await grain.MoveAliasAsync(
            new()
            {
                CommandId = $"rule-alias/{command}",
                Alias = RuleAlias.Name,
                Version = version.Id.Version,
                By = by,
            },
            cancellationToken
        );
        await push.SendAndWaitAsync(model);
        return version;
    }

    /// <summary>Registers the rule as the replacement of a champion. Repeating the call returns the same version.</summary>
    public async Task<CycleVersion> CreateFallbackAsync(
        string id,
        Cycle cycle,
        DatasetManifest rows,
        string by,
        CancellationToken cancellationToken
    )
    {
        var champion = cycle.Champion;
        var inputs = champion.Inputs.ToHashSet(StringComparer.Ordinal);
        var signature = RuleVersions.Describe(
            champion.Config.Outputs[0],
            [.. rows.Schema.Where(column => inputs.Contains(column.Name))]
        );
        var config = TrainingConfigParser.Parse(
            CycleConfigs.OfTraining(champion, rows, cycle.State.Config, refits: false)
        );
        var version = await CreateAsync(id, config, signature, rows.Id, by, cancellationToken);
        return new(version.Id.Version, rows.Id.Version, id);
    }

    private static bool HaveSameInputs(ModelSignature one, ModelSignature other) =>
        one
            .Inputs.Select(input => (input.Name, input.Kind, input.Feature?.View))
            .SequenceEqual(
                other.Inputs.Select(input => (input.Name, input.Kind, input.Feature?.View))
            );

    private TrainingConfig Check(string model, RuleRegistration? request)
    {
        if (request is not { Config: not null, Columns.Count: > 0 and <= MaxColumns })
            throw new InvalidInputException(
                $"Expected a training configuration in 'config', and 1 to {MaxColumns} columns in 'columns'."
            );

        var config = StoredConfigs.Get(request.Config);
        if (config.Model != model)
            throw new InvalidInputException(
                $"config: expected the model '{model}', got '{config.Model}'."
            );
        if (
            config.Outputs
            is not [{ Type: FeatureType.Binary or FeatureType.Category or FeatureType.Number }]
        )
            throw new InvalidInputException(
                "config: expected one output of the type binary, category or number."
            );

        projects.Require(model, config.GetUses());
        return config;
    }

    private async Task<ModelSignature> DescribeAsync(
        TrainingConfig config,
        RuleRegistration request,
        CancellationToken cancellationToken
    )
    {
        var dataset = await grains
            .GetGrain<IDatasetGrain>(config.Dataset.Name)
            .GetAsync(cancellationToken);
        var personal = PersonalDataPlan.Of(new(), dataset?.PersonalColumns);
        var table = EmptyTable.Of(
            config.Dataset.Name,
            [
                .. request
                    .Columns.Where(each =>
                        personal.ActionOf(each.Key) is not PersonalDataAction.Drop
                    )
                    .OrderBy(each => each.Key, StringComparer.Ordinal)
                    .Select(each => new DatasetColumn
                    {
                        Name = each.Key,
                        Kind = personal.Protects(each.Key) ? ColumnKind.Text : each.Value,
                    }),
            ]
        );
        List<DatasetColumn> columns = [.. table.Schema];
        foreach (var selection in config.Features)
            columns.AddRange(
                FeatureViews.Added(
                    selection,
                    await views.FindAsync(selection, new FeaturePins(), cancellationToken),
                    table,
                    config.Time
                )
            );

        if (
            columns.CountBy(column => column.Name).FirstOrDefault(each => each.Value > 1).Key is
            { } repeated
        )
            throw new InvalidInputException(
                $"features: the column '{repeated}' exists already. Rename it, or give the features a prefix."
            );
        return RuleVersions.Describe(
            config.Outputs[0],
            [.. RuleVersions.SelectInputs(config, columns)]
        );
    }

    private async Task<ModelVersionSnapshot> CreateAsync(
        string command,
        TrainingConfig config,
        ModelSignature signature,
        DatasetVersionId? rows,
        string by,
        CancellationToken cancellationToken
    )
    {
        using var writes = new ArtifactWriteScope();
        using var file = new MemoryStream();
        RuleVersions.Write(signature, file);
        file.Position = 0;
        var version = await grains
            .GetGrain<IModelGrain>(config.Model)
            .RegisterVersionAsync(
                new()
                {
                    CommandId = command,
                    Onnx = (await artifacts.PutAsync(file, cancellationToken)).Id,
                    Signature = signature,
                    Lineage = new()
                    {
                        IsRule = true,
                        Dataset = rows,
                        Config = config.Source,
                        Data = DataRequirements.Of(rows, config.Time, signature),
                    },
                    RowClass = config.RowClass,
                    Unbatched = "",
                    RegisteredBy = by,
                    Notes =
                    [
                        $"The application's rule: it returns the input '{RetrainingPolicy.RuleColumn}'.",
                    ],
                },
                cancellationToken
            );
        await store.ChangeStateAsync(
            config.Model,
            state => state with { Rule = state.Rule.Add(version.Id.Version) },
            cancellationToken
        );
        return version;
    }

    private async Task ServeAsync(
        ModelVersionId version,
        string command,
        string by,
        CancellationToken cancellationToken
    )
    {
        const string Reason = "the application's rule serves until a model beats it";
        var grain = grains.GetGrain<IModelGrain>(version.Name);
        var model = (await grain.GetAsync(cancellationToken))!;
        if (VersionReferences.NumberOf(model, "") == version.Version)
            await grain.KeepChampionAsync(Reason, by, cancellationToken);
        else if (!new ServingGate(model).MayServe(version.Version, Cycles.Champion))
            await grain.ProposeAsync(version.Version, Reason, by, cancellationToken);
        else
            await grain.MoveAliasAsync(
                new()
                {
                    CommandId = $"rule-champion/{command}",
                    Alias = Cycles.Champion,
                    Version = version.Version,
                    Reason = Reason,
                    By = by,
                },
                cancellationToken
            );
    }
}
