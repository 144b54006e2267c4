using System.Globalization;

namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>Computes features as the manual defines them, by looking at every row for every read.</summary>
internal sealed class NaiveWindows(WindowScenario scenario)
{
    public object?[] Read(WindowRead read)
    {
        var available = scenario.Sales.Where(sale =>
            sale.Shop == read.Shop && AvailableAt(sale) <= read.At
        );
        var events = DropCorrected(available)
            .Where(sale =>
                !scenario.HasFilter || sale.Units is not (null or 0) || sale.Paid == true
            )
            .Where(sale => !read.IsExclusive || sale.Sold != read.At)
            .OrderBy(sale => (sale.Sold, AvailableAt(sale), sale.Position))
            .ToList();
        return [.. scenario.Features.Select(feature => Compute(feature, events, read.At))];
    }

    private DateTime AvailableAt(Sale sale) =>
        scenario.UsesBooked ? sale.Booked ?? sale.Sold : sale.Sold;

    private IEnumerable<Sale> DropCorrected(IEnumerable<Sale> rows)
    {
        if (scenario.HasEventId)
            return rows.GroupBy(sale => sale.Receipt ?? $"none {sale.Position}")
                .Select(revisions =>
                    revisions.MaxBy(sale => (AvailableAt(sale), sale.Sold, sale.Position))!
                );
        if (!scenario.HasAvailableAt)
            return rows;
        return rows.GroupBy(sale => (sale.Sold, sale.Receipt))
            .SelectMany(revisions =>
                revisions.Where(sale => AvailableAt(sale) == revisions.Max(AvailableAt))
            );
    }

    private object? Compute(WindowFeature feature, List<Sale> events, DateTime at)
    {
        var end = at.AddHours(-(feature.Gap ?? scenario.Gap ?? 0));
        var past = events.FindAll(sale => sale.Sold <= end);
        if (past.Count > 0 && (end - past[^1].Sold).TotalHours > scenario.Ttl)
            past = [];

        var window = past.FindAll(sale => !((end - sale.Sold).TotalHours >= feature.Window));
        var values = window.Select(feature.Value).OfType<object>().ToList();
        var numbers = values.Select(value => Convert.ToDouble(value, CultureInfo.InvariantCulture));
        return feature.Aggregation switch
        {
            "count" => values.Count,
            "distinct" => values.Distinct().Count(),
            _ when values.Count == 0 => null,
            "last" => feature.Value(window[^1]),
            "sum" => numbers.Sum(),
            "mean" => numbers.Average(),
            "min" => numbers.Min(),
            _ => numbers.Max(),
        };
    }
}
