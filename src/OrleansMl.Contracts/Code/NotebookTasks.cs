namespace OrleansMl.Contracts.Code;

/// <summary>Names of the tasks that run Jupyter notebooks.</summary>
public static class NotebookTasks
{
    /// <summary>The name of the task type that runs a notebook.</summary>
    public const string Kind = "notebook";

    /// <summary>
    /// The name of the task's output file that contains the executed notebook. The file is saved even if the task fails, provided that a
    /// Jupyter kernel was found.
    /// </summary>
    public const string ExecutedFile = "outputs/executed.ipynb";
}
