using System.Linq.Expressions;
using OrleansMl.Client.Typed.Tasks;

namespace OrleansMl.Client.Typed.Forecasts;

/// <summary>Options for training a forecaster. It reads only the properties that they name.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
public sealed record ForecastOptions<TRow> : TaskOptions
{
    /// <summary>The property with each row's date, period ("2024Q1", 202403) or step number, or several: <c>row => new { row.Year, row.Month }</c>.</summary>
    public required Expression<Func<TRow, object?>> Time { get; init; }

    /// <summary>How many steps after a series' last observation can be forecast, from 1 to 1,000.</summary>
    public required int Horizon { get; init; }

    /// <summary>The properties that identify a series. Default: all rows form one series.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Series { get; init; } = [];

    /// <summary>The properties whose future values are known, such as a planned price.</summary>
    public IReadOnlyList<Expression<Func<TRow, object?>>> Known { get; init; } = [];

    /// <summary>The fraction of true values that the intervals should cover, from 0.5 to 0.99. Default 0.8.</summary>
    public double? Interval { get; init; }

    /// <summary>One or two seasonal periods in steps, the shorter first. Default: detected.</summary>
    public IReadOnlyList<int>? Seasons { get; init; }

    /// <summary>Whether a step without a row has the value 0. By default, it has if <see cref="Step"/> sums the rows and no property is known. Otherwise its value is unknown, and training on rows with many gaps fails until you set this.</summary>
    public bool? GapsAreZero { get; init; }

    /// <summary>How several rows of one series and time are merged. By default, they are rejected, or summed if <see cref="Step"/> is set.</summary>
    public DuplicateRows Duplicates { get; init; }

    /// <summary>The period to sum the rows over: "hour", "day", "week", "month", "quarter", "year", or a multiple such as "15 minutes". Default: the rows' own step.</summary>
    public string? Step { get; init; }

    /// <summary>The IANA time zone whose clock the steps follow, such as "Europe/Berlin". A time without an offset then counts as UTC.</summary>
    public string? TimeZone { get; init; }
}
