using OrleansMl.Console.Layout;
using OrleansMl.Contracts.History;
using OrleansMl.Core.Documents;

namespace OrleansMl.Console.Home.Attention;

/// <summary>Describes the problems of a silo.</summary>
internal static class SiloConcerns
{
    private const double NearlyFull = 0.9;

    /// <summary>Lists the problems, with links to the overview's table of silos at <paramref name="href"/>.</summary>
    public static IEnumerable<Concern> Of(SiloRow row, string href)
    {
        var name = row.Silo.Name;
        if (row.Silo.Status == "Dead")
            yield return new Concern(
                "bad",
                "Lost",
                $"Silo {name} stopped responding and was declared dead.",
                href
            );
        if (!row.IsActive)
            yield break;

        foreach (
            var slots in row
                .Slots.Where(slot => slot.Problem is not null)
                .GroupBy(slot => slot.Problem)
        )
        {
            var names = string.Join(", ", slots.Select(slot => slot.Name));
            yield return new Concern(
                "bad",
                "Unavailable",
                $"Silo {name} cannot run tasks in these compute slots: {names}.",
                href
            )
            {
                Detail = slots.Key,
            };
        }

        if (row.Latest(HistoryMetrics.Disk) is >= NearlyFull and var used)
            yield return new Concern(
                "warn",
                "Disk",
                $"The disk of silo {name} is {DisplayFormat.Share(used)} full.",
                href
            )
            {
                Detail = row.Latest(HistoryMetrics.DiskFreeBytes) is { } free
                    ? $"{ByteSize.Format((long)free)} are free."
                    : null,
            };
    }
}
