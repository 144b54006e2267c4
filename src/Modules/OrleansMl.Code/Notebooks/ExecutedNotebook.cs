using OrleansMl.Contracts.Code;
using OrleansMl.Core.Code;

namespace OrleansMl.Code.Notebooks;

/// <summary>The executed notebook in a task's output folder.</summary>
public static class ExecutedNotebook
{
    /// <summary>Returns the notebook's path.</summary>
    public static string PathIn(string outputs) =>
        Path.Combine(outputs, NotebookTasks.ExecutedFile[CodeFiles.Outputs.Length..]);

    /// <summary>Deletes the file that the driver leaves if it is killed during a save, so that it does not become an artifact.</summary>
    public static void DeletePartial(string outputs)
    {
        try
        {
            File.Delete($"{PathIn(outputs)}.partial");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The notebook removed or locked its output folder. A leftover file is no reason to fail the task.
        }
    }
}
