namespace OrleansMl.Core.Incidents;

/// <summary>A conversion between two common units: the new value is the old one times a factor, plus an offset.</summary>
internal readonly record struct UnitConversion(double Factor, double Offset = 0)
{
    private static readonly UnitConversion[] Forward =
    [
        new(1.609344), // miles to kilometres
        new(1.852), // knots to km/h
        new(2.204623), // kilograms to pounds
        new(2.236936), // m/s to mph
        new(2.54), // inches to centimetres
        new(3.28084), // metres to feet
        new(3.6), // m/s to km/h
        new(3.785412), // US gallons to litres
        new(4.184), // kilocalories to kilojoules
        new(25.4), // inches to millimetres
        new(10),
        new(60),
        new(100),
        new(1_000),
        new(1.8, 32), // Celsius to Fahrenheit
    ];

    /// <summary>The common conversions, in both directions.</summary>
    public static IReadOnlyList<UnitConversion> Common { get; } =
    [
        .. Forward,
        .. Forward.Select(each => new UnitConversion(1 / each.Factor, -each.Offset / each.Factor)),
    ];

    /// <summary>Converts an old value to the new unit.</summary>
    public double Apply(double value) => (value * Factor) + Offset;

    /// <summary>Converts a new value back to the old unit.</summary>
    public double Revert(double value) => (value - Offset) / Factor;

    /// <summary>Describes the new values in terms of the earlier ones.</summary>
    public string Describe() =>
        this switch
        {
            { Offset: > 0 } => "look like Fahrenheit where the earlier ones were Celsius",
            { Offset: < 0 } => "look like Celsius where the earlier ones were Fahrenheit",
            { Factor: < 1 } => $"are about 1/{Round(1 / Factor)} of the earlier ones",
            _ => $"are about {Round(Factor)} times the earlier ones",
        };

    private static string Round(double factor) => factor < 10 ? $"{factor:0.##}" : $"{factor:#,0}";
}
