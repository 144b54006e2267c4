using System.CommandLine;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Deletion;

/// <summary><c>oml rm</c>, and the <c>rm</c> subcommand of each kind.</summary>
internal static class RemoveCommand
{
    public static Command Build()
    {
        var command = new Command(
            "rm",
            "Move a resource of any kind to the trash, unless it is in use."
        );
        var resource = command.Resource(DeletionKinds.All);
        command.Examples("oml rm model churn@3 --dry-run", "oml rm model churn --force --purge");
        return command.Deletes(resource, withoutOptions: null);
    }

    /// <summary>Builds the <c>rm</c> subcommand of a group of commands.</summary>
    public static Command For(string kind, string description, string example)
    {
        var command = new Command("rm", description);
        var name = command.Argument<string>(
            "NAME",
            kind == DeletionKinds.Model
                ? "NAME@VERSION for one version, or NAME for all."
                : "The name or ID."
        );
        return command.Examples(example).Deletes(kind, name, withoutOptions: null);
    }

    /// <summary>Adds the options of a deletion to a command, and makes it delete.</summary>
    /// <param name="kind">The kind of resource.</param>
    /// <param name="name">The argument that names the resource.</param>
    /// <param name="withoutOptions">Calls the kind's own route, which keeps its output.</param>
    public static Command Deletes(
        this Command command,
        string kind,
        Argument<string> name,
        Func<CliSession, Task>? withoutOptions
    ) => command.Deletes(session => new(kind, session.Get(name)), withoutOptions);

    /// <summary>Adds the arguments <c>KIND</c> and <c>NAME</c>.</summary>
    public static Func<CliSession, ResourceRef> Resource(
        this Command command,
        IReadOnlyList<string> kinds,
        ArgumentArity? arity = null
    )
    {
        var kind = command.Argument<string>("KIND", $"One of {string.Join(", ", kinds)}.", arity);
        kind.AcceptOnlyFromAmong([.. kinds]);
        var name = command.Argument<string>(
            "NAME",
            "The name or ID. Write a version of a model or dataset as NAME@VERSION.",
            arity
        );
        return session => new(session.Get(kind), session.Get(name));
    }

    private static Command Deletes(
        this Command command,
        Func<CliSession, ResourceRef> resource,
        Func<CliSession, Task>? withoutOptions
    )
    {
        var dryRun = command.Option<bool>(
            "--dry-run",
            "Only show what would be deleted, what depends on it and the bytes freed."
        );
        var force = command.Option<bool>(
            "--force",
            "Delete it even if it is in use or pinned. If it is running, cancel it first."
        );
        var purge = command.Option<bool>(
            "--purge",
            "Delete it permanently and free its storage now, instead of moving it to the trash."
        );
        return command.Runs(async session =>
        {
            var options = new DeleteOptions
            {
                DryRun = session.Get(dryRun),
                Force = session.Get(force),
                Purge = session.Get(purge),
            };
            if (withoutOptions is not null && options == new DeleteOptions())
            {
                await withoutOptions(session);
                return;
            }

            // Without options, 'oml project rm' purges, and its dry run must show that.
            if (
                withoutOptions is not null
                && resource(session).Kind == DeletionKinds.Project
                && !options.Force
            )
                options = options with { Purge = true };

            var result = await session.Client.Deletion.DeleteAsync(
                resource(session),
                options,
                session.Stopping
            );
            session.Result(result, () => DeletionText.Deleted(session, result));
        });
    }
}
