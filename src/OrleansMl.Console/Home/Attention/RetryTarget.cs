namespace OrleansMl.Console.Home.Attention;

/// <summary>A failed task or training run.</summary>
/// <param name="TaskKind">The task's kind; null for a training run.</param>
public sealed record RetryTarget(string Id, string? TaskKind)
{
    /// <summary>The route that resumes it.</summary>
    public string Href => $"{(TaskKind is null ? "runs" : "work")}/{Id}/resume";
}
