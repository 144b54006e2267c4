using OrleansMl.Cli.Training;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cli.Search;

/// <summary>A single run that <c>oml auto</c> submits instead of a search.</summary>
/// <param name="Subject">The model and why it needs no search, as words that follow "Training".</param>
/// <param name="NextStep">Says how to use the model of a name.</param>
internal sealed record AutoTraining(
    string Configuration,
    string Subject,
    Func<string, string> NextStep
)
{
    /// <summary>Trains the model, and returns the exit code.</summary>
    /// <param name="save">The file for the configuration. It is written first, so that a rejected table's settings can be added to it.</param>
    public async Task<int> RunAsync(CliSession session, string? save)
    {
        if (save is not null)
            await File.WriteAllTextAsync(save, Configuration, session.Stopping);
        if (!session.Json)
        {
            session.Line(
                $"Training {Subject} and does not depend on --budget. You can pass its configuration to oml train:"
            );
            foreach (var line in Configuration.TrimEnd().Split('\n'))
                session.Line($"  {line}");
        }

        var run = await session.Client.Runs.SubmitAsync(
            Configuration,
            new RunSubmitOptions(),
            null,
            session.Stopping
        );
        var code = await TrainCommand.FollowAsync(session, run);
        if (code == ExitCodes.Done && !session.Json)
            session.Line(NextStep(run.Spec.Model));
        return code;
    }
}
