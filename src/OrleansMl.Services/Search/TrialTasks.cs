using OrleansMl.Contracts;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Search;

/// <summary>Runs and cancels the tasks of a search's trials, such as <c>SEARCH.t7.5</c> for trial 7 up to fold 5.</summary>
/// <remarks>
/// A search that starts again, or resumes after an upgrade, may have stored another document for the same trial. Submitting under that id
/// would be a conflict, so the trial then gets an id with another letter.
/// </remarks>
internal sealed class TrialTasks(IGrainFactory grains, string search, TimeProvider time)
{
    private const char Regular = 't';
    private const char Replacement = 'r';

    /// <summary>Submits a trial's task and returns it once it has ended. A repeated call finds the same task.</summary>
    public async Task<WorkSnapshot> DoAsync(
        int trial,
        int until,
        WorkSpec spec,
        Func<WorkProgress, Task> report,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await SubmitAsync(Regular);
        }
        catch (ConflictException)
        {
            return await SubmitAsync(Replacement);
        }

        Task<WorkSnapshot> SubmitAsync(char letter) =>
            AwaitedWork.DoAsync(
                TaskOf(letter, trial, until),
                spec,
                report,
                time,
                cancellationToken
            );
    }

    /// <summary>Cancels a trial's task, whichever id it has.</summary>
    public Task CancelAsync(int trial, int until) =>
        Task.WhenAll(
            new[] { Regular, Replacement }.Select(letter =>
                AwaitedWork.CancelAsync(TaskOf(letter, trial, until), time)
            )
        );

    /// <summary>Returns a trial's task as it is now; null if it has not been submitted.</summary>
    public async Task<WorkSnapshot?> FindAsync(
        int trial,
        int until,
        CancellationToken cancellationToken
    )
    {
        foreach (var letter in new[] { Replacement, Regular })
        {
            var task = TaskOf(letter, trial, until);
            if (
                await GrainRetry.CallAsync(
                    () => task.GetAsync(cancellationToken),
                    time,
                    cancellationToken
                ) is
                { } found
            )
                return found;
        }
        return null;
    }

    private IWorkGrain TaskOf(char letter, int trial, int until) =>
        grains.GetGrain<IWorkGrain>($"{search}.{letter}{trial}.{until}");
}
