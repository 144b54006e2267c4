using OrleansMl.Core.Erasure;
using OrleansMl.Services.Erasure.Steps;

namespace OrleansMl.Services.Erasure;

/// <summary>Erases the rows of the database tables that no other step searches.</summary>
internal sealed class TableErasure(IDatabaseSearch database) : IErasureStep
{
    public ErasurePhase Phase => ErasurePhase.Tables;

    public async Task RunAsync(ErasurePass pass, CancellationToken cancellationToken)
    {
        var attempt = pass.Attempt;
        foreach (
            var finding in await database.FindRowsAsync(
                name => attempt.Includes(name) ? attempt.ValuesInQuotes(name) : null,
                cancellationToken
            )
        )
        {
            var (place, erase) = finding;
            if (finding.IsOtherMatch)
                attempt.ReportOtherMatch(place.Kind, place.Name, place.Detail, finding.Resource);
            else if (erase is null)
                attempt.Report(
                    place with
                    {
                        Detail = $"{place.Detail}, which cannot be rewritten",
                    }
                );
            else
                await attempt.EraseAsync(place, () => erase(cancellationToken));
        }
    }
}
