using System.IO.Enumeration;
using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Federated.Core.Tables;
using OrleansMl.Federated.Rounds;
using OrleansMl.Federated.Updates;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Submission;

/// <summary>Prepares a job's initial model: determines the shared tensors and initial weights, and checks that later weights can be written into the model file.</summary>
internal sealed class ModelPreparation(
    RoundFiles files,
    StartModel models,
    StartCheck check,
    TrainingGraphs graphs,
    RoundEvaluation evaluation,
    ScoringPreparation scoring,
    StartPriors priors,
    IProjects projects,
    IOptions<DeviceOptions> devices
)
{
    private const int CopyBytes = 1 << 20;

    /// <summary>Prepares the model. The same initial version yields the same hashes.</summary>
    /// <exception cref="NotFoundException">There is no such version.</exception>
    /// <exception cref="InvalidInputException">Devices cannot train the model; the message says why.</exception>
    /// <exception cref="InvalidDataException">The model's files are inconsistent.</exception>
    public async Task<PreparedModel> PrepareAsync(
        PreparationSpec request,
        CancellationToken cancellationToken
    )
    {
        var spec = request.Spec;
        RoundPrivacy.Check(spec);
        projects.Require(spec.Name, ResourceUses.Of(spec));
        if (spec.Model is { Start: null, Features: null })
            throw new InvalidInputException($"Job '{request.Job}' has no initial model version.");

        var id = spec.Model.Start;
        var version = id is null
            ? null
            : await models.FindAsync(id, template: null, cancellationToken);
        var (plan, requiresGraph) = version is null
            ? (null, true)
            : await check.InspectAsync(spec, version, cancellationToken);
        if (!requiresGraph && spec.Evaluation is { Dataset: not null } central)
            await evaluation.CheckAsync(version!, central, cancellationToken);

        // A resumed job keeps its graph, which devices have cached. Only its layout was released when it ended.
        if (request.Previous is { Package: not null } previous)
            return previous with
            {
                Layout = await StoreLayoutAsync(previous.Model, cancellationToken),
            };

        var added = StartCheck.FindAdded(spec, plan);
        added?.RequireDevices(TableFeatures.Of(spec.Model)!, request.Statistics);

        var (package, notes) = await graphs.BuildAsync(
            spec,
            requiresGraph,
            cancellationToken,
            request.Statistics
        );
        notes = [.. notes, .. added?.Describe() ?? [], .. NewtonRules.Suggest(spec, plan)];

        // A job that gets its graph only when it is resumed has been training the version's own weights file.
        var initial =
            package is not null && request.Previous is null
                ? package.Weights
                : version!.Weights!.Value;
        using var weights = await files.AcquireAsync(initial, cancellationToken);
        var unmatched = FindUnmatchedPattern(weights.Path, spec.Model.Personal);
        if (unmatched is not null && requiresGraph)
            throw new InvalidInputException(unmatched);

        var model = new DevicePlanModel
        {
            Tensors = ReadTensors(weights.Path, spec.Model.Personal),
            Network = plan is null || requiresGraph ? null : DenseNetworks.TryOf(plan),
        };
        var one = RoundForm.LayoutOf(model);
        var layout = ClusterTensors.Repeat(one, spec.Model.Clusters);
        model = model with { Tensors = [.. layout.Tensors.Select(Describe)] };
        CheckSize(spec, layout);
        if (requiresGraph)
            await CheckInitialModelAsync(spec, package!, weights.Path, one, cancellationToken);
        else
            await models.CheckAsync(version!, weights.Path, one, cancellationToken);

        var areFrozen = package is not null && StatisticsRules.Apply(spec).FreezeStatistics is true;
        var statistics = BatchNormStatistics.Find(one, spec.Model.Clusters, package, areFrozen);
        var extended = await ExtendAsync(spec, weights.Path, one, statistics, cancellationToken);
        return new PreparedModel
        {
            Start = id,
            Base = extended?.Id ?? initial,
            BaseBytes = extended?.Bytes ?? new FileInfo(weights.Path).Length,
            Layout = await StoreLayoutAsync(model, cancellationToken),
            Model = model,
            Elements = layout.Elements,
            Package = package,
            RequiresGraph = requiresGraph,
            Statistics = statistics,
            Scoring = await scoring.PrepareAsync(
                DeclaredModels.InheritEvaluationRange(
                    DeclaredModels.NarrowEvaluation(spec, request.Statistics),
                    plan
                ),
                package,
                request.Statistics,
                cancellationToken
            ),
            Added = added,
            Prior = await priors.FindAsync(spec, version, added, cancellationToken),
            Notes = unmatched is null ? notes : [.. notes, unmatched],
        };
    }

    /// <summary>Writes and evaluates the initial model, so that a missing column or class fails the job before any device trains.</summary>
    private async Task CheckInitialModelAsync(
        FederatedSpec spec,
        DevicePackage template,
        string weights,
        UpdateLayout layout,
        CancellationToken cancellationToken
    )
    {
        using var folder = new RoundFolder();
        var model = folder.File("model.onnx");
        var version = await models.FindAsync(spec.Model.Start, template, cancellationToken);
        await models.WriteAsync(version, template, weights, layout, model, cancellationToken);
        if (spec.Evaluation is { Dataset: not null } central)
            await evaluation.ScoreAsync(version, model, central, cancellationToken);
    }

    /// <summary>Stores the weights with SCAFFOLD's control variates or the other clusters' models. Returns null if the job has neither.</summary>
    private async Task<ArtifactInfo?> ExtendAsync(
        FederatedSpec spec,
        string weights,
        UpdateLayout one,
        BatchNormStatistics? statistics,
        CancellationToken cancellationToken
    )
    {
        var hasControl = CountSets(spec) > 1;
        if (!hasControl && spec.Model.Clusters == 1)
            return null;

        using var folder = new RoundFolder();
        var path = folder.File("base.safetensors");
        await DedicatedThread.RunAsync(
            () =>
            {
                if (hasControl)
                    AddControl(weights, one, path);
                else
                    ClusterStarts.Write(
                        weights,
                        one,
                        spec.Model.Clusters,
                        spec.Seed,
                        path,
                        statistics
                    );
                return true;
            },
            cancellationToken
        );
        return await files.PutAsync(path, cancellationToken);
    }

    private async Task<ArtifactId> StoreLayoutAsync(
        DevicePlanModel model,
        CancellationToken cancellationToken
    )
    {
        await using var json = new MemoryStream(
            JsonSerializer.SerializeToUtf8Bytes(model.Tensors, ContractsJson.Options)
        );
        return (await files.PutAsync(json, cancellationToken)).Id;
    }

    /// <summary>Describes a pattern that keeps nothing on the devices, or returns null if every pattern matches a tensor.</summary>
    private static string? FindUnmatchedPattern(string weights, IReadOnlyList<string> personal)
    {
        using var source = SafetensorsSource.Open(weights);
        var names = source.Header.Entries.Select(static entry => entry.Name).ToList();
        var unmatched = personal.FirstOrDefault(pattern =>
            !names.Exists(name => Matches(pattern, name))
        );
        return unmatched is null
            ? null
            : $"model.personal: '{unmatched}' matches none of the {names.Count:N0} trained tensors, which have names such as {string.Join(", ", names.Take(3).Union(names.TakeLast(3)))}.";
    }

    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    private static int CountSets(FederatedSpec spec) =>
        ServerStrategies.Create(spec.Strategy, spec.Work).Sums;

    private static DeviceTensor Describe(ParameterSpec tensor) =>
        new() { Name = tensor.Name, Shape = tensor.Shape };

    /// <summary>Rejects a job whose updates would be too large for the gateways.</summary>
    private void CheckSize(FederatedSpec spec, UpdateLayout layout)
    {
        if (spec.Secure is not null)
            SharedNoise.CheckRing(spec, layout.Elements);

        var codec = UpdateCodecs.Create(
            new DeviceEncoding { Encoding = spec.Update.Encoding, Share = spec.Update.Share }
        );
        var bytes = spec.Secure is { } secure
            ? MaskedUpdate.ElementsOf(layout, codec) * (secure.RingBits / 8)
            : CountSets(spec) * codec.Describe(layout).Sum(static array => array.Bytes);
        if (bytes > devices.Value.MaxUpdateBytes)
            throw new InvalidInputException(
                $"An update for '{spec.Name}' would be {bytes:N0} bytes, but gateways accept at most {devices.Value.MaxUpdateBytes:N0} ({DeviceOptions.Section}:{nameof(DeviceOptions.MaxUpdateBytes)}). Set 'update.encoding' to a more compact encoding"
                    + (
                        spec.Model.Clusters > 1
                            ? ", or train fewer models ('model.clusters')."
                            : "."
                    )
            );
    }

    private static List<DeviceTensor> ReadTensors(string weights, IReadOnlyList<string> personal)
    {
        using var source = SafetensorsSource.Open(weights);
        var shared = source
            .Header.Entries.Where(entry =>
                entry.Type == SafetensorsType.F32
                && !entry.Name.StartsWith(ParameterNames.OptimizerPrefix, StringComparison.Ordinal)
                && !personal.Any(pattern => Matches(pattern, entry.Name))
            )
            .Select(static entry => new DeviceTensor { Name = entry.Name, Shape = entry.Shape })
            .ToList();
        return shared.Count > 0
            ? shared
            : throw new InvalidInputException(
                $"All {source.Header.Entries.Count} tensors of the model are marked as personal (kept on each device), so devices would have nothing to share. Remove some of these entries from 'personal': {string.Join(", ", personal)}."
            );
    }

    /// <summary>Writes the initial weights with zeroed SCAFFOLD control variates.</summary>
    private static void AddControl(string weights, UpdateLayout layout, string path)
    {
        using var source = SafetensorsSource.Open(weights);
        using var target = SafetensorsTarget.Create(
            path,
            source
                .Header.Entries.Select(static e => (e.Name, e.Type, e.Shape))
                .Concat(
                    layout.Tensors.Select(static t =>
                        (UpdateFile.Prefix(1) + t.Name, SafetensorsType.F32, t.Shape)
                    )
                ),
            source.Header.Metadata
        );
        var buffer = new byte[CopyBytes];
        for (var i = 0; i < source.Header.Entries.Count; i++)
        {
            var from = source.Header.Entries[i];
            var to = target.Header.Entries[i];
            for (long offset = 0; offset < from.End - from.Begin; offset += buffer.Length)
            {
                var part = buffer.AsSpan(
                    0,
                    (int)Math.Min(buffer.Length, from.End - from.Begin - offset)
                );
                source.Read(from, offset, part);
                target.Write(to, offset, part);
            }
        }
    }
}
