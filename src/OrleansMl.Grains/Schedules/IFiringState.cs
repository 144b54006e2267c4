namespace OrleansMl.Grains.Schedules;

/// <summary>A grain state that contains a firing state.</summary>
/// <typeparam name="TState">The state.</typeparam>
internal interface IFiringState<out TState>
{
    /// <summary>The current firing state.</summary>
    FiringState Firing { get; }

    /// <summary>Returns a copy with the given firing state.</summary>
    TState With(FiringState firing);
}
