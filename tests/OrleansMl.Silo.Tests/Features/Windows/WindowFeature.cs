namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>A feature with its value as SQL and, independently, as C#. The window and the gap are in hours.</summary>
internal sealed record WindowFeature(
    string Aggregation,
    string Sql,
    Func<Sale, object?> Value,
    int? Window = null,
    int? Gap = null,
    string? Type = null
)
{
    private static readonly DateTime Deadline = new(2025, 1, 3, 12, 0, 0);

    public static IReadOnlyList<WindowFeature> All { get; } =
    [
        new("last", "amount", sale => sale.Amount),
        new("last", "city", sale => sale.City, Window: 2),
        new("last", "units / 2", sale => sale.Units / 2.0, Gap: 5),
        new("count", "amount", sale => sale.Amount),
        new("sum", "amount", sale => sale.Amount, Window: 30),
        new("mean", "amount * units", sale => sale.Amount * sale.Units, Window: 48, Gap: 3),
        new("min", "amount", sale => sale.Amount, Window: 36),
        new(
            "max",
            "date_diff('hour', sold, due)",
            sale => (sale.Due - sale.Sold)?.TotalHours,
            Window: 30,
            Type: "integer"
        ),
        new(
            "sum",
            "paid AND due > TIMESTAMP '2025-01-03 12:00:00'",
            sale => sale.Paid & (sale.Due is { } due ? due > Deadline : null),
            Type: "boolean"
        ),
        new("distinct", "city", sale => sale.City, Window: 30),
        new("distinct", "units", sale => sale.Units, Window: 1),
        new("distinct", "amount", sale => sale.Amount, Gap: 1),
    ];
}
