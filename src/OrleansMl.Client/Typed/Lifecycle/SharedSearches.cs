using System.Net;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed.Lifecycle;

/// <summary>Runs searches that other silos may be running at the same time.</summary>
internal static class SharedSearches
{
    private const string Kind = "search";

    /// <summary>Returns the ID that the cluster gives to the run of a search's final model.</summary>
    public static string FinalRunOf(string search) => $"{search}-best";

    /// <summary>Starts, joins or resumes a search, and returns its result.</summary>
    /// <exception cref="OrleansMlException">The search was rejected, or did not succeed.</exception>
    public static async Task<SearchState> SearchAsync(
        this IClusterCalls cluster,
        string id,
        string document,
        CancellationToken cancellationToken
    )
    {
        OrleansMlException? conflict = null;
        try
        {
            if (
                await cluster.SubmitTaskAsync(Kind, id, document, cancellationToken) is
                { Phase: WorkPhase.Failed or WorkPhase.Cancelled }
            )
                await cluster.ResumeTaskAsync(id, cancellationToken);
        }
        catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.Conflict)
        {
            // If another caller was first, its search is this one, because the ID is a hash of the rows and the options.
            conflict = error;
        }

        WorkSnapshot task;
        try
        {
            task = await cluster.WaitForTaskAsync(id, cancellationToken);
        }
        catch (OrleansMlException error)
            when (conflict is not null && error.Code == OrleansMlErrorCodes.NotFound)
        {
            throw conflict;
        }

        return task.Phase is WorkPhase.Succeeded
            ? JsonSerializer.Deserialize<SearchState>(task.Result!, ContractsJson.Options)!
            : throw new OrleansMlException(
                HttpStatusCode.OK,
                OrleansMlErrorCodes.TaskFailed,
                $"The search '{id}' ended as {task.Phase}. {task.Error}".TrimEnd()
            );
    }
}
