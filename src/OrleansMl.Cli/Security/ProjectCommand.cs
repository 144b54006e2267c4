using System.CommandLine;
using System.Globalization;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;

namespace OrleansMl.Cli.Security;

/// <summary><c>oml project</c>.</summary>
internal static class ProjectCommand
{
    private const string Unlimited = "unlimited";

    public static Command Build() =>
        new Command(
            "project",
            "Manage projects, their quotas and shared resources. Projects isolate teams on one cluster."
        )
        {
            Create(),
            List(),
            Show(),
            Quota(),
            Share(),
            Unshare(),
            Remove(),
        }.Examples(
            "oml project create shop --cuda-slots 2 --storage 200GiB",
            "oml project show shop",
            "oml project share dataset shop.orders --with ads"
        );

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Create a project. The project owns every resource whose name starts with the project's name and a dot, such as shop.orders."
        );
        var name = Name(command);
        var description = command.Option<string?>("--description TEXT", "What the project is for.");
        var quotas = new QuotaOptions(command);
        command.Examples("oml project create shop --cuda-slots 2 --storage 200GiB");
        return command.Shows(
            session =>
                session.Client.Projects.CreateAsync(
                    new ProjectRequest
                    {
                        Name = session.Get(name),
                        Description = session.Get(description),
                        Quotas = quotas.Apply(ProjectQuotas.Unlimited, session),
                    },
                    session.Stopping
                ),
            (session, result) =>
                Report(
                    session,
                    result,
                    $"project {session.Get(name)} created; it owns the names that begin with '{session.Get(name)}.'"
                )
        );
    }

    private static Command List()
    {
        var command = new Command("list", "List the projects that you may read.");
        command.Examples("oml project list");
        return command.Runs(async session =>
            session.List(
                await session.Client.Projects.ListAsync(session.Stopping),
                ("name", project => project.Name),
                ("quotas", project => Describe(project.Quotas)),
                ("shares", project => TextFormat.Count(project.Shares.Count)),
                ("created", project => TextFormat.Time(project.CreatedAt)),
                ("description", project => project.Description)
            )
        );
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a project's quotas, usage and shared resources.");
        var name = Name(command);
        command.Examples("oml project show shop");
        return command.Shows(
            session => session.Client.Projects.GetAsync(session.Get(name), session.Stopping),
            Print
        );
    }

    private static Command Quota()
    {
        var command = new Command(
            "quota",
            "Change a project's quotas. Quotas that you omit stay unchanged."
        );
        var name = Name(command);
        var quotas = new QuotaOptions(command);
        command.Examples("oml project quota shop --queued-tasks 100 --storage unlimited");
        return command.Shows(
            async session =>
            {
                var projects = session.Client.Projects;
                var all = await projects.ListAsync(session.Stopping);
                var current = all.FirstOrDefault(project => project.Name == session.Get(name));
                return await projects.SetQuotasAsync(
                    session.Get(name),
                    quotas.Apply(current?.Quotas ?? ProjectQuotas.Unlimited, session),
                    session.Stopping
                );
            },
            (session, result) =>
                Report(
                    session,
                    result,
                    $"quotas of project {session.Get(name)}: {Describe(result.Project!.Quotas)}"
                )
        );
    }

    private static Command Share()
    {
        var command = new Command("share", "Let another project read a resource or call a model.");
        var share = ShareArguments(command);
        command.Examples("oml project share model shop.churn --with ads");
        return command.Shows(
            session => session.Client.Projects.ShareAsync(share(session), session.Stopping),
            (session, result) => Report(session, result, Describe(share(session), "is shared"))
        );
    }

    private static Command Unshare()
    {
        var command = new Command("unshare", "Revoke another project's access to a resource.");
        var share = ShareArguments(command);
        command.Examples("oml project unshare model shop.churn --with ads");
        return command.Shows(
            session => session.Client.Projects.UnshareAsync(share(session), session.Stopping),
            (session, result) =>
                Report(session, result, Describe(share(session), "is no longer shared"))
        );
    }

    private static Command Remove()
    {
        var command = new Command(
            "delete",
            "Move a project without API keys to the trash. Unless it is empty, this needs --force."
        );
        var name = Name(command);
        command.Examples("oml project delete shop");
        return command.Deletes(DeletionKinds.Project, name);
    }

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("NAME", "The project's name.");

    private static Func<CliSession, ProjectShare> ShareArguments(Command command)
    {
        var kind = command.Argument<string>(
            "KIND",
            "The kind of resource: dataset, feature-view, labeling, model or topic."
        );
        kind.AcceptOnlyFromAmong([.. ResourceKinds.Shareable.Keys]);
        var name = command.Argument<string>("NAME", "The resource's name, without a version.");
        var project = command.Option<string>(
            "--with PROJECT",
            "The project the resource is shared with."
        );
        project.Required = true;
        return session => new ProjectShare
        {
            Kind = ResourceKinds.Shareable[session.Get(kind)],
            Name = session.Get(name),
            With = session.Get(project),
        };
    }

    private static void Report(CliSession session, ProjectChangeResult result, string message)
    {
        session.Line(message);
        if (result.Unconfirmed.Count > 0)
            session.Note(
                $"not confirmed yet by {string.Join(", ", result.Unconfirmed)}: the change takes effect on those silos when they next reload the API keys"
            );
    }

    private static void Print(CliSession session, ProjectDetails details)
    {
        var project = details.Project;
        var compute = details.Usage.Compute;
        var quotas = project.Quotas;
        session.Line(
            $"project {project.Name}{(project.Description.Length > 0 ? $": {project.Description}" : "")}"
        );

        List<string[]> rows =
        [
            Slots("cpu"),
            Slots("cuda"),
            [
                "queued tasks",
                TextFormat.Count(compute.QueuedTasks),
                quotas.QueuedTasks is { } queued ? TextFormat.Count(queued) : Unlimited,
                "",
            ],
            [
                "storage",
                ByteSize.Format(details.Usage.StoredBytes),
                quotas.StoredBytes is { } bytes ? ByteSize.Format(bytes) : Unlimited,
                "",
            ],
        ];
        session.Table(["resource", "in use", "quota", "slot-hours"], rows);
        foreach (var share in project.Shares.Concat(details.Received))
            session.Line(Describe(share, "is shared"));

        string[] Slots(string accelerator) =>
            [
                $"{accelerator} slots",
                TextFormat.Count(compute.SlotsInUse.GetValueOrDefault(accelerator)),
                quotas.Slots is { } slots && slots.TryGetValue(accelerator, out var quota)
                    ? TextFormat.Count(quota)
                    : Unlimited,
                compute
                    .SlotHours.GetValueOrDefault(accelerator)
                    .ToString("0.000", CultureInfo.InvariantCulture),
            ];
    }

    private static string Describe(ProjectShare share, string state) =>
        $"{share.Kind.Noun()} {share.Name} {state} with {share.With}";

    private static string Describe(ProjectQuotas quotas)
    {
        List<string> parts =
        [
            .. quotas.Slots?.Select(each => $"{each.Key} slots {each.Value}") ?? [],
        ];
        if (quotas.QueuedTasks is { } queued)
            parts.Add($"queued tasks {queued}");
        if (quotas.StoredBytes is { } bytes)
            parts.Add($"storage {ByteSize.Format(bytes)}");
        return string.Join(", ", parts.DefaultIfEmpty(Unlimited));
    }
}
