namespace OrleansMl.Core.Code;

/// <summary>The names of the files of a task that runs code.</summary>
public static class CodeFiles
{
    /// <summary>The prefix of the files from the output folder.</summary>
    public const string Outputs = "outputs/";

    /// <summary>The prefix of the files from the checkpoint folder.</summary>
    public const string Checkpoint = "checkpoint/";

    /// <summary>Returns the name of an attempt's standard output and error.</summary>
    public static string LogOf(int attempt) => $"logs/attempt-{attempt}.log";
}
