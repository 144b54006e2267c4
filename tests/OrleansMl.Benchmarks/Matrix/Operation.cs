namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Something that users do, on one silo.</summary>
/// <param name="Sizes">The numbers of rows per call that are measured.</param>
internal sealed record Operation(string Name, int[] Sizes, IReadOnlyList<Way> Ways)
{
    public static int[] One { get; } = [1];

    public static int[] OneAndMany { get; } = [1, 100];

    /// <summary>Whether it returns or trains on the stored state, and may therefore grow with it.</summary>
    public bool ReadsState { get; init; }

    /// <summary>Whether a round has one call, because each leaves much behind or uses up what <see cref="Before"/> has prepared.</summary>
    public bool IsSingleCall { get; init; }

    /// <summary>What must happen to a call's rows first. It is not timed.</summary>
    public Func<Booking[], Task>? Before { get; init; }

    /// <summary>Waits for the background work that a round has caused. It is timed.</summary>
    public Func<Task>? After { get; init; }
}
