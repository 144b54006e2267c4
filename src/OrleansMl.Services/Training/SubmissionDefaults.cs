using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search.ModelTypes;
using OrleansMl.Core.Training.Architectures.Categories;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training.Data;

namespace OrleansMl.Services.Training;

/// <summary>Decides the parts of a configuration that depend on the cluster or on the rows, which the planner does not see.</summary>
/// <param name="rows">Null in a host that cannot read datasets, which rejects <c>model_type: auto</c>.</param>
public sealed class SubmissionDefaults(
    IGrainFactory grains,
    DataResolver resolver,
    PrivateSubmission privacy,
    BlockingRowReader? rows = null,
    IClusterUpgrade? upgrade = null
)
{
    /// <summary>Returns whether a model's default version takes an integer ID as a number. A version that took it as a category would break its callers.</summary>
    internal static async Task<bool> ServesNumericIdsAsync(
        IGrainFactory grains,
        string model,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(model);
        return await grain.ResolveAsync("", cancellationToken) is { } version
            && await grain.GetVersionAsync(version, cancellationToken) is { } record
            && record.Signature.Inputs.Any(RepeatedIds.IsNumeric);
    }

    /// <summary>Chooses the revision of the defaults, replaces <c>model_type: auto</c>, decides whether integer IDs stay numbers, and prepares a private run.</summary>
    internal async Task<TrainingConfig> ApplyAsync(
        TrainingConfig config,
        CancellationToken cancellationToken
    )
    {
        var revision = await DefaultsRevisions.ChooseAsync(upgrade, cancellationToken);
        if (
            revision is DefaultsRevisions.Previous
            && PreviousReleaseKeys.Adapt(config.Source) is var adapted
            && adapted != config.Source
        )
            config = TrainingConfigParser.Parse(adapted);
        config = config with
        {
            DefaultsRevision = revision,
            KeepsNumericIds =
                config.InputsExcept is not null
                && await ServesNumericIdsAsync(grains, config.Model, cancellationToken),
        };
        if (config.Privacy is not null)
            return await privacy.PrepareAsync(config, cancellationToken);
        if (!config.ChoosesModelType || rows is null)
            return config;

        var data = await resolver.ResolveTrainingAsync(config, cancellationToken);
        return await DedicatedThread.RunAsync(
            () =>
                AutoModelType.Resolve(config, data.AsSource(), columns =>
                    rows.Read(data.Rows, columns, cancellationToken)
                ),
            cancellationToken
        );
    }
}
