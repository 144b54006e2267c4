namespace OrleansMl.Console.Home;

/// <summary>A training run, task or job that is running or waiting.</summary>
/// <param name="IsRunning">Whether it is running; otherwise it waits.</param>
/// <param name="Since">When it started, or when it was submitted if it waits.</param>
public sealed record ActiveWork(string Title, string Href, bool IsRunning, DateTimeOffset Since)
{
    /// <summary>Its progress, or the reason why it waits.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The completed fraction, 0 to 1; null if it is not known.</summary>
    public double? Fraction { get; init; }

    /// <summary>Whether no slot could take it even if all were free.</summary>
    public bool IsStuck { get; init; }
}
