namespace OrleansMl.Client.Typed.Forecasts;

/// <summary>How several rows of one series and time are merged.</summary>
public enum DuplicateRows
{
    /// <summary>They are an error.</summary>
    Reject = 0,

    /// <summary>Their values are added.</summary>
    Sum = 1,

    /// <summary>Their values are averaged.</summary>
    Mean = 2,

    /// <summary>The last row corrects the earlier ones.</summary>
    Last = 3,
}
