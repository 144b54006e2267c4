namespace OrleansMl.Console.Work;

public enum WorkChange
{
    Cancel,

    /// <summary>Resumes from the last checkpoint.</summary>
    Resume,
}
