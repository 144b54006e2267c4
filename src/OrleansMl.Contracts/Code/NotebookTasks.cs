namespace OrleansMl.Contracts.Code;

/// <summary>Names of the tasks that run Jupyter notebooks.</summary>
internal static class NotebookTasks
{
    /// <summary>The name of the task type that runs a notebook.</summary>
    public const string Kind = "notebook";

    /// <summary>
    /// The name of the task's output file that contains the executed notebook. A failed task also saves this file. The exception is a task that could not find a Jupyter kernel.
    /// </summary>
    public const string ExecutedFile = "outputs/executed.ipynb";
}
