using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Validation;

namespace OrleansMl.Grains.Datasets;

/// <summary>Separate from the dataset's grain, which the validation services call.</summary>
[GrainType("dataset-validation")]
[StatelessWorker]
[Reentrant]
internal sealed class DatasetValidationGrain(
    DataValidation validation,
    VersionBlocking blocking,
    IProjects projects
) : Grain, IDatasetValidationGrain
{
    private IDatasetGrain Dataset =>
        GrainFactory.GetGrain<IDatasetGrain>(this.GetPrimaryKeyString());

    public async Task<string> InferExpectationsAsync(
        int? version,
        CancellationToken cancellationToken
    ) =>
        await validation.DescribeAsync(
            await Dataset.RequireVersionAsync(version, cancellationToken),
            cancellationToken
        );

    public async Task<DatasetSnapshot> SetExpectationsAsync(
        string? document,
        CancellationToken cancellationToken
    )
    {
        if (document is null)
            ChangeNotes.Add("removed the expectations");

        return projects.HideHolders(
            await Dataset.ExpectAsync(document, cancellationToken),
            ChangeNotes.Grant
        );
    }

    public Task<DatasetSnapshot> BlockAsync(
        int version,
        string reason,
        CancellationToken cancellationToken
    ) => ApplyAsync(version, isBlocked: true, reason, cancellationToken);

    public Task<DatasetSnapshot> UnblockAsync(
        int version,
        string reason,
        CancellationToken cancellationToken
    ) => ApplyAsync(version, isBlocked: false, reason, cancellationToken);

    private async Task<DatasetSnapshot> ApplyAsync(
        int version,
        bool isBlocked,
        string reason,
        CancellationToken cancellationToken
    )
    {
        if (string.IsNullOrWhiteSpace(reason))
            throw new InvalidInputException(
                "reason: a reason is required, so that the decision can be reviewed later."
            );

        var manifest = await Dataset.RequireVersionAsync(version, cancellationToken);
        var verdict = new DatasetVerdict
        {
            Version = version,
            IsBlocked = isBlocked,
            Reason = reason,
            By = ChangeNotes.CallerOr("local"),
        };
        ChangeNotes.Add($"{(isBlocked ? "block" : "unblock")} version {version}: {reason}");

        var dataset = await blocking.ApplyAsync(manifest.Id.Name, [verdict], cancellationToken);
        return projects.HideHolders(dataset, ChangeNotes.Grant);
    }
}
