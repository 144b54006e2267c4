using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Validation;

namespace OrleansMl.Grains.Datasets;

internal sealed partial class DatasetGrain
{
    public async Task<DatasetSnapshot> ExpectAsync(
        string? document,
        CancellationToken cancellationToken
    )
    {
        var state = _state.Current;
        if (state.LastVersion == 0)
            throw DatasetNotFound();

        if (document is not null)
            await ValidateExpectationsAsync(document, cancellationToken);
        if (document != state.Expectations)
            await _state.CommitAsync(state with { Expectations = document });
        return (await GetAsync(cancellationToken))!;
    }

    public async Task<DatasetSnapshot> JudgeAsync(
        DatasetVerdict verdict,
        CancellationToken cancellationToken
    )
    {
        RequirePublic();
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (!HasVersion(verdict.Version))
            throw VersionNotFound(verdict.Version);

        await _state.CommitAsync(
            state with
            {
                Versions = Commits.WithVerdicts(state.Versions, [verdict]),
            }
        );
        await notices.NotifyAsync(Notices.Data(Name), cancellationToken);
        await _catalog.PublishAsync(BuildCatalogChange);
        return (await GetAsync(cancellationToken))!;
    }

    private async Task ValidateExpectationsAsync(
        string document,
        CancellationToken cancellationToken
    )
    {
        if (!DataExpectations.TryParse(document, out var expected, out var errors))
            throw DocumentError.ToException("expectations", errors);
        if (await GetVersionAsync(null, cancellationToken) is { } latest)
        {
            RowCheck.RequireApplicable(expected, latest.Schema);
            ConditionCheck.Require(expected, latest.Schema, sql);
        }
    }

    /// <summary>Rejects a revision that was planned on a version that is no longer the newest.</summary>
    private async Task CheckRevisionAsync(DatasetCommit commit, CancellationToken cancellationToken)
    {
        if ((commit.AppendTo ?? 0) != LatestVersion)
            throw new ConflictException(
                $"Dataset '{Name}' changed while the command was running. Its newest version is now {LatestVersion}; repeat the command."
            );

        DatasetChecks.CheckNotRewritten(await ReadVersionAsync(null, cancellationToken), commit);
    }
}
