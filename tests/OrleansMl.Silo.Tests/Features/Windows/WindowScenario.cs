namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>A random view, table and reads. Times lie on a grid of hours, so that they often coincide with each other and with window bounds.</summary>
internal sealed class WindowScenario
{
    public const string Filter = "units <> 0 OR paid = true";

    private const int Hours = 96;
    private static readonly DateTime Start = new(2025, 1, 1);

    private readonly Random _random;

    /// <summary>Generates a scenario. Any 16 consecutive numbers cover all combinations of the four main options.</summary>
    public WindowScenario(int number, int seed, int reads)
    {
        _random = new Random(seed + number);
        (HasAvailableAt, HasEventId) = ((number & 1) != 0, (number & 2) != 0);
        (HasFilter, HasTopic) = ((number & 4) != 0, (number & 8) != 0);
        Ttl = _random.Next(3) == 0 ? _random.Next(1, 20) : null;
        Gap = _random.Next(4) == 0 ? _random.Next(1, 8) : null;

        HasTail = _random.Next(2) == 0;

        // A read of segments skips the more events, the less far back its features reach.
        Features = (number % 3) switch
        {
            0 => WindowFeature.All,
            1 => [.. WindowFeature.All.Where(f => f.Window is not null || f.Aggregation is "last")],
            _ => [.. WindowFeature.All.Where(f => f.Window <= 2 || f.Aggregation is "last")],
        };

        List<Sale> sales = [];
        while (sales.Count < 500)
            sales.Add(DrawSale(sales));
        Sales = _random.Next(2) == 0 ? sales : SortByTime(sales);
        Reads =
        [
            .. Enumerable
                .Range(0, reads)
                .Select(_ => new WindowRead(
                    DrawShop(shops: 14),
                    Start.AddHours(_random.Next(-2, Hours + 50)),
                    _random.Next(2) == 0
                )),
        ];
    }

    public bool HasAvailableAt { get; }

    public bool HasEventId { get; }

    public bool HasFilter { get; }

    public bool HasTopic { get; }

    /// <summary>Whether half of a topic's events arrive after the view is published.</summary>
    public bool HasTail { get; }

    public IReadOnlyList<WindowFeature> Features { get; }

    public int? Ttl { get; }

    public int? Gap { get; }

    public IReadOnlyList<Sale> Sales { get; }

    public IReadOnlyList<WindowRead> Reads { get; }

    public string Document
    {
        get
        {
            string?[] lines =
            [
                "dataset: sales\nkeys: [shop]\ntime: sold",
                HasTopic ? "topic: sales" : null,
                HasAvailableAt ? "available_at: booked\ncorrections: true" : null,
                HasEventId ? "event_id: [receipt]" : null,
                HasFilter ? $"where: {Filter}" : null,
                Ttl is null ? null : $"ttl: {Ttl}h",
                Gap is null ? null : $"gap: {Gap}h",
                "features:",
                .. Features.Select(Describe),
            ];
            return string.Join('\n', lines.OfType<string>());
        }
    }

    /// <summary>Whether the view uses the column <c>booked</c>; a topic has it as its publication time too.</summary>
    public bool UsesBooked => HasAvailableAt || HasTopic;

    private static string Describe(WindowFeature feature, int number) =>
        $"  - {{ name: f{number}, value: \"{feature.Sql}\", aggregation: {feature.Aggregation}"
        + (feature.Window is null ? "" : $", window: {feature.Window}h")
        + (feature.Gap is null ? "" : $", gap: {feature.Gap}h")
        + (feature.Type is null ? "" : $", type: {feature.Type}")
        + " }";

    private static List<Sale> SortByTime(List<Sale> sales) =>
        [.. sales.OrderBy(sale => sale.Sold).Select((sale, i) => sale with { Position = i })];

    // Shop 0 has enough events and reads for timelines; the others have few.
    private long DrawShop(int shops) => _random.Next(10) < 7 ? 0 : _random.Next(1, shops);

    private Sale DrawSale(List<Sale> earlier)
    {
        var position = earlier.Count;
        var shop = DrawShop(shops: 12);
        var sold = Start.AddHours(_random.Next(Hours));
        var receipt = Sometimes($"r{_random.Next(400)}");
        if (position > 0 && _random.Next(3) == 0)
        {
            // A correction, which may also move its event in time.
            var corrected = earlier[_random.Next(position)];
            (shop, receipt) = (corrected.Shop, corrected.Receipt);
            sold = _random.Next(4) == 0 ? sold : corrected.Sold;
        }

        // Events of a topic have no order, so ties would be broken by their bytes, which the oracles do not model.
        var booked = sold.AddHours(_random.Next(-2, 30));
        return new Sale(
            position,
            shop,
            sold,
            HasTopic ? booked.AddSeconds(position) : Sometimes<DateTime?>(booked),
            receipt,
            Sometimes<double?>(_random.Next(-300, 300) / 7.0),
            Sometimes<long?>(_random.Next(4)),
            Sometimes($"city {_random.Next(40)}"),
            Sometimes<DateTime?>(sold.AddHours(_random.Next(-5, 200))),
            Sometimes<bool?>(_random.Next(2) == 0)
        );
    }

    private T? Sometimes<T>(T value) => _random.Next(8) == 0 ? default : value;
}
