namespace OrleansMl.Contracts.History;

/// <summary>The unit of a <see cref="HistorySeries"/>.</summary>
public enum HistoryUnit
{
    /// <summary>A number without a unit.</summary>
    Number = 0,

    /// <summary>The number of events in one time step.</summary>
    Count = 1,

    /// <summary>Events per second.</summary>
    PerSecond = 2,

    /// <summary>Seconds.</summary>
    Seconds = 3,

    /// <summary>A fraction, 0 to 1.</summary>
    Fraction = 4,

    /// <summary>Bytes.</summary>
    Bytes = 5,
}
