namespace OrleansMl.Console.ActionForms;

/// <summary>An action that is ready to run.</summary>
/// <param name="Command">The equivalent command.</param>
/// <param name="Run">Makes the change through <see cref="ApiCalls"/>, and writes the response.</param>
public sealed record ActionPlan(ShellCommand Command, Func<Task> Run)
{
    /// <summary>The commands that must run before <see cref="Command"/>.</summary>
    public IReadOnlyList<ShellCommand> Before { get; init; } = [];

    /// <summary>What validation found out about a document; null if there is nothing to say.</summary>
    public string? Summary { get; init; }

    /// <summary>The side effects and doubts to read first.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Makes the dry run that the viewer must confirm; null if the action needs no confirmation.</summary>
    public Func<Task<ActionReview>>? Review { get; init; }
}
