namespace OrleansMl.Benchmarks.Matrix;

/// <summary>How one interface performs an operation.</summary>
/// <param name="Prepare">Puts rows into the form that the interface's users have them in, and returns the call that is timed.</param>
internal sealed record Way(string Interface, Func<Booking[], Task<Func<Task>>> Prepare)
{
    /// <summary>Whether this interface returns the whole state, although the operation need not.</summary>
    public bool ReadsState { get; init; }

    /// <summary>A call that takes the rows as they are.</summary>
    public static Way Of(string name, Func<Booking[], Task> call) =>
        new(name, rows => Task.FromResult(() => call(rows)));
}
