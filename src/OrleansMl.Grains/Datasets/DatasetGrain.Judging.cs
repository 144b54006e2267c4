using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Validation;
using OrleansMl.Services.Operations;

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
            throw NoDataset();
        if (document is not null)
        {
            if (!DataExpectations.TryParse(document, out var expected, out var errors))
                throw DocumentError.Refuse("expectations", errors);
            if (await GetVersionAsync(null, cancellationToken) is { } latest)
                ConditionCheck.Require(expected, latest.Schema, sql);
            // Silos of the last release would forget them, and what is blocked.
            await upgrade.RequireAsync(
                IClusterUpgrade.Since010,
                "Expectations of data sets",
                cancellationToken
            );
        }
        if (document != state.Expectations)
            await _state.CommitAsync(state with { Expectations = document });
        return (await GetAsync(cancellationToken))!;
    }

    public async Task<DatasetSnapshot> JudgeAsync(
        DatasetVerdict verdict,
        CancellationToken cancellationToken
    )
    {
        await CompletePendingAsync(cancellationToken);
        var state = _state.Current;
        if (!Has(verdict.Version))
            throw NoVersion(verdict.Version);
        await upgrade.RequireAsync(
            IClusterUpgrade.Since010,
            "Blocked versions of data sets",
            cancellationToken
        );
        await _state.CommitAsync(
            state with
            {
                Versions =
                [
                    .. state.Versions.Select(entry =>
                        entry.Version != verdict.Version
                            ? entry
                            : entry with
                            {
                                Verdict = verdict with
                                {
                                    At = time.GetUtcNow(),
                                    // Who decides by hand doesn't take back what was found.
                                    Anomalies =
                                        verdict.By.Length > 0
                                            ? entry.Verdict?.Anomalies ?? []
                                            : verdict.Anomalies,
                                },
                            }
                    ),
                ],
            }
        );
        await notices.TellAsync(Notices.Data(Name), cancellationToken);
        await _catalog.PublishAsync(Row);
        return (await GetAsync(cancellationToken))!;
    }
}
