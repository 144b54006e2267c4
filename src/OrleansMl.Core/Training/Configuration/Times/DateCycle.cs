namespace OrleansMl.Core.Training.Configuration.Times;

/// <summary>A recurring part of a date.</summary>
public enum DateCycle
{
    Month,
    Weekday,
    Hour,
}
