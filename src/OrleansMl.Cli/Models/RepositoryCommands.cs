using System.CommandLine;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model index</c>, <c>load</c>, <c>unload</c> and <c>stats</c>.</summary>
internal static class RepositoryCommands
{
    public static Command Index()
    {
        var command = new Command(
            "index",
            "List all model versions, showing whether each is loaded and, if not, why."
        );
        var ready = command.Option<bool>("--ready", "Only versions that are ready.");
        command.Examples("oml model index", "oml model index --ready");
        return command.Runs(async session =>
            session.List(
                await session.Client.Repository.IndexAsync(session.Get(ready), session.Stopping),
                ("version", e => $"{e.Name}@{e.Version}"),
                ("state", e => e.State),
                ("reason", e => e.Reason)
            )
        );
    }

    public static Command Load()
    {
        var command = new Command("load", "Load a version on every serving silo.");
        var model = Model(command);
        command.Examples("oml model load fashion", "oml model load fashion@3");
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            await session.Client.Repository.LoadAsync(name, reference, session.Stopping);
        });
    }

    public static Command Unload()
    {
        var command = new Command(
            "unload",
            "Unload a model version on every silo. Requests for that version are rejected until you load it again."
        );
        var model = Model(command);
        command.Examples("oml model unload fashion@2");
        return command.Runs(async session =>
        {
            var (name, reference) = await ModelReference.ParseAsync(session, session.Get(model));
            await session.Client.Repository.UnloadAsync(name, reference, session.Stopping);
        });
    }

    public static Command Statistics()
    {
        var command = new Command(
            "stats",
            "Show per-version statistics since the silos started: requests, failures, durations, batches."
        );
        var model = command.Argument<string?>(
            "MODEL",
            "The model, as name or name@reference. Default: all model versions that have received requests.",
            arity: ArgumentArity.ZeroOrOne
        );
        command.Examples("oml model stats", "oml model stats fashion@champion");
        return command.Runs(async session =>
        {
            var text = session.Get(model);
            var requested = text is null ? null : ModelReference.Parse(text);
            var statistics = await session.Client.Repository.StatisticsAsync(
                requested?.Name,
                requested?.Reference,
                session.Stopping
            );
            session.Result(statistics, () => Table(session, statistics));
        });
    }

    private static Argument<string> Model(Command command) =>
        command.Argument<string>(
            "MODEL",
            "The model, as name or name@reference. If you give only a name, the served version is used."
        );

    private static void Table(CliSession session, IReadOnlyList<VersionStatistics> statistics) =>
        session.Table(
            statistics,
            ("version", s => $"{s.Version}"),
            ("requests", s => TextFormat.Count(s.Success.Count)),
            ("failed", s => TextFormat.Count(s.Fail.Count)),
            ("rows", s => TextFormat.Count(s.InferenceCount)),
            ("batches", s => TextFormat.Count(s.ExecutionCount)),
            ("rows/batch", s =>
                s.ExecutionCount == 0
                    ? ""
                    : TextFormat.Number((double)s.InferenceCount / s.ExecutionCount)
            ),
            ("queue", s => Mean(s.Queue)),
            ("model", s => Mean(s.ComputeInfer)),
            ("total", s => Mean(s.Success))
        );

    // Mean duration per call, in milliseconds.
    private static string Mean(DurationStatistics duration) =>
        duration.Count == 0
            ? ""
            : $"{TextFormat.Number(duration.Nanoseconds / 1e6 / duration.Count)} ms";
}
