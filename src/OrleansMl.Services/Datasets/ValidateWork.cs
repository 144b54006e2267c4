using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Validation;
using OrleansMl.Core.Work;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Validation;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Datasets;

/// <summary>Validates the rows that a dataset version added against an earlier version.</summary>
public sealed class ValidateWork(
    IGrainFactory grains,
    DataValidation validation,
    VersionBlocking blocking,
    TimeProvider time
) : IWork<ValidateDocument, DataReport>, IDerivedWork<ValidateDocument, DataReport>
{
    public const string Kind = "validate";

    private const string Data = "data/";

    public static WorkTraits Traits =>
        new()
        {
            KeepsRows = true,
            SubjectPage = "datasets/{subject}",
            DeletedWith = DeletionKinds.Dataset,
            IsLeftover = true,
            RejectedStatus = ("data rejected", IsError: true),
            ReadOutcome = WorkOutcome.From<DataReport>(report => new(Rejection: report.Refusal)),
        };

    /// <inheritdoc/>
    public async Task<IReadOnlyList<string>> FindInputsAsync(
        ValidateDocument document,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        var checkedVersion = await FindAsync(document.Dataset, cancellationToken);
        var dataset = await grains
            .GetGrain<IDatasetGrain>(checkedVersion.Name)
            .GetAsync(cancellationToken);
        List<string> inputs = [LineageNodeIds.Of(checkedVersion)];
        if (document.Against is { } against)
            inputs.Add(LineageNodeIds.Of(await FindAsync(against, cancellationToken)));
        else if (FindBaselineVersion(dataset!, checkedVersion.Version, document.Mark) is { } before)
            inputs.Add(LineageNodeIds.Of(new DatasetVersionId(checkedVersion.Name, before)));
        // Expectations describe the columns of the reference, which is the last input so far.
        if (document.Expect is { } expected)
            validation.Require(
                expected,
                (await GetAsync(VersionOf(inputs[^1]), cancellationToken)).Schema
            );
        if (document.Expect is null && dataset!.Expectations is { } kept)
            inputs.Add($"expectations/{Derivations.HashOf(kept)}");
        if (IsManuallyApproved(document, dataset, checkedVersion.Version))
            inputs.Add("verdict/blessed");
        return inputs;
    }

    /// <inheritdoc/>
    public async Task<DataReport> RunAsync(
        WorkContext<ValidateDocument, DataReport> work,
        CancellationToken stop
    )
    {
        ArgumentNullException.ThrowIfNull(work);
        DatasetVersionId[] versions =
        [
            .. work
                .MadeOf.Where(input => input.StartsWith(Data, StringComparison.Ordinal))
                .Select(VersionOf),
        ];
        var grain = grains.GetGrain<IDatasetGrain>(versions[0].Name);
        var dataset = await GrainRetry.CallAsync(() => grain.GetAsync(stop), time, stop);
        var manifest = await GetAsync(versions[0], stop);
        var before = versions.Length > 1 ? await GetAsync(versions[1], stop) : null;
        var since =
            work.Document.Against is null && before is not null
                ? before.Id.Version
                : manifest.Id.Version - 1;
        // Rows that a person has unblocked are not validated again when a later version brings them in.
        var decided = dataset!
            .Verdicts.Where(verdict => verdict.By.Length > 0)
            .Select(verdict => verdict.Version)
            .ToHashSet();
        var rows = manifest.Shards.GetRanges(IsChecked);
        var report = await validation.CheckAsync(
            manifest.Schema,
            rows,
            areAppended: work.Document.Against is null
                && rows.Sum(range => range.Rows) < manifest.Rows,
            before,
            work.Document.Expect
                ?? DataValidation.ParseExpectations(dataset)
                ?? new DataExpectations(),
            stop
        ) with
        {
            Dataset = manifest.Id,
        };
        if (IsManuallyApproved(work.Document, dataset, manifest.Id.Version))
            return report with
            {
                Anomalies =
                [
                    .. report.Anomalies.Select(anomaly => anomaly with { Blocks = false }),
                ],
            };
        if (!work.Document.Mark)
            return report;
        // Mark oldest first, so that none of them briefly becomes the latest. Manual verdicts are preserved.
        var judged = manifest
            .Shards.GetRuns()
            .Where(IsChecked)
            .Select(run => run.GetImportVersion())
            .Append(manifest.Id.Version)
            .Intersect(dataset.Versions)
            .Except(decided)
            .Order();
        await blocking.ApplyAsync(
            manifest.Id.Name,
            [.. judged.Select(version => DataValidation.VerdictOf(version, report))],
            stop
        );
        return report;

        bool IsChecked(RowRun run) =>
            run.GetImportVersion() == manifest.Id.Version
            || (run.GetImportVersion() > since && !decided.Contains(run.GetImportVersion()));
    }

    private static DatasetVersionId VersionOf(string input) =>
        DatasetVersionId.Parse(input[Data.Length..], CultureInfo.InvariantCulture);

    /// <summary>Checks whether the version was approved manually. Approval does not apply to a comparison with an explicit baseline.</summary>
    private static bool IsManuallyApproved(
        ValidateDocument request,
        DatasetSnapshot? dataset,
        int version
    ) =>
        request.Against is null
        && dataset?.Verdicts.FirstOrDefault(verdict => verdict.Version == version)
            is { IsBlocked: false, By.Length: > 0 };

    /// <summary>Finds the baseline: the last unblocked version or, if the check records verdicts, the last that passed, so that no intervening rows go unchecked.</summary>
    private static int? FindBaselineVersion(DatasetSnapshot dataset, int version, bool marks)
    {
        var isBlocked = dataset.Verdicts.ToDictionary(
            verdict => verdict.Version,
            verdict => verdict.IsBlocked
        );
        var before = dataset
            .Versions.Where(other => other < version && !isBlocked.GetValueOrDefault(other))
            .ToList();
        return marks && before.Exists(isBlocked.ContainsKey)
                ? before.FindLast(isBlocked.ContainsKey)
            : before.Count == 0 ? null
            : before[^1];
    }

    private async Task<DatasetVersionId> FindAsync(string text, CancellationToken cancellationToken)
    {
        var reference = DatasetReference.Parse(text);
        return (
            await grains
                .GetGrain<IDatasetGrain>(reference.Name)
                .GetVersionAsync(reference.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset version {reference} was not found.")
        ).Id;
    }

    private async Task<DatasetManifest> GetAsync(
        DatasetVersionId id,
        CancellationToken cancellationToken
    ) =>
        await GrainRetry.CallAsync(
            () =>
                grains
                    .GetGrain<IDatasetGrain>(id.Name)
                    .GetVersionAsync(id.Version, cancellationToken),
            time,
            cancellationToken
        ) ?? throw new NotFoundException($"Dataset version {id} no longer exists.");
}
