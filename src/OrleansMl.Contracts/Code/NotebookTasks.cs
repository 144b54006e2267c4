namespace OrleansMl.Contracts.Code;

/// <summary>Names of the tasks that run Jupyter notebooks.</summary>
public static class NotebookTasks
{
    /// <summary>The task kind.</summary>
    public const string Kind = "notebook";

    /// <summary>The task's file with the executed notebook. The file is saved even if the task fails, unless no Jupyter kernel was found.</summary>
    public const string ExecutedFile = "outputs/executed.ipynb";
}
