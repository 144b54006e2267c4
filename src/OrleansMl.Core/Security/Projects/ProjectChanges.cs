using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security.Projects;

/// <summary>Validates and applies changes to the list of projects.</summary>
public static class ProjectChanges
{
    /// <summary>The maximum number of projects, not counting the default project.</summary>
    public const int MaxProjects = 200;

    /// <summary>The maximum number of resources that can be shared with one project.</summary>
    public const int MaxReceivedShares = 200;

    private const int MaxDescriptionLength = 500;
    private static readonly string[] Accelerators = ["cpu", "cuda"];

    /// <summary>Returns the projects after a change.</summary>
    /// <param name="projects">The projects before the change.</param>
    /// <param name="keys">The keys that are not revoked.</param>
    /// <param name="change">The change.</param>
    /// <param name="now">The current time.</param>
    /// <exception cref="InvalidInputException">The name, quotas or share are invalid.</exception>
    /// <exception cref="NotFoundException">No such project or share.</exception>
    /// <exception cref="ConflictException">The project already exists, or the change would affect existing keys or shares.</exception>
    public static IReadOnlyList<ProjectSnapshot> Apply(
        IReadOnlyList<ProjectSnapshot> projects,
        IReadOnlyList<ApiKeySnapshot> keys,
        ProjectChange change,
        DateTimeOffset now
    )
    {
        ArgumentNullException.ThrowIfNull(change);
        var table = new ProjectTable(projects);
        if (change.Kind == ProjectChangeKind.Create)
            return [.. projects, Create(table, keys, change, now)];

        var project = table.Find(change.Project) ?? throw NotFound(change.Project);
        var others = projects.Where(other => other.Name != project.Name);
        return change.Kind switch
        {
            ProjectChangeKind.SetQuotas =>
            [
                .. others,
                project with
                {
                    Quotas = Checked(change.Quotas),
                },
            ],
            ProjectChangeKind.Share => [.. others, Share(table, project, change.Share!)],
            ProjectChangeKind.Unshare => [.. others, Unshare(project, change.Share!)],
            _ => Delete(others, keys, project.Name),
        };
    }

    /// <summary>Creates the exception for a project that does not exist.</summary>
    public static NotFoundException NotFound(string project) =>
        new($"Project '{project}' was not found. List projects with 'oml project list'.");

    /// <summary>Checks the name of a new project.</summary>
    /// <exception cref="InvalidInputException">The name is invalid.</exception>
    public static void CheckName(string? name)
    {
        if (!RoleText.IsProjectName(name))
            throw new InvalidInputException(
                $"'{name}' is not a valid project name: expected 1 to {ProjectSnapshot.MaxNameLength} characters. Use only lower-case letters, digits, '_' and '-', and begin with a letter or digit."
            );
    }

    private static ProjectSnapshot Create(
        ProjectTable table,
        IReadOnlyList<ApiKeySnapshot> keys,
        ProjectChange change,
        DateTimeOffset now
    )
    {
        var name = change.Project;
        CheckName(name);
        if (change.Description is { Length: > MaxDescriptionLength } description)
            throw new InvalidInputException(
                $"description: expected at most {MaxDescriptionLength} characters, got {description.Length}."
            );
        if (table.Exists(name))
            throw new ConflictException($"Project '{name}' already exists.");
        if (table.Names.Count > MaxProjects)
            throw new InvalidInputException(
                $"The limit of {MaxProjects} projects has been reached. Delete an unused project."
            );

        var prefix = $"{name}.";
        bool HasPrefix(string text) => text.StartsWith(prefix, StringComparison.Ordinal);
        if (keys.FirstOrDefault(key => key.Models.Any(HasPrefix)) is { } limited)
            throw new ConflictException(
                $"Project '{name}' cannot be created: it would take over every model whose name begins with '{prefix}'. The API key '{limited.Name}' ({limited.Id}) would lose access to those models. That key is limited to the models {string.Join(", ", limited.Models)}. Revoke the key, or choose another project name."
            );
        var shares = table.Find(ProjectSnapshot.DefaultName)!.Shares;
        if (shares.FirstOrDefault(share => HasPrefix(share.Name)) is { } shared)
            throw new ConflictException(
                $"Project '{name}' cannot be created: it would take over every resource whose name begins with '{prefix}'. One of them, the {shared.Kind.Noun()} '{shared.Name}', is shared with project '{shared.With}'. Stop sharing it, or choose another project name."
            );

        return new ProjectSnapshot
        {
            Name = name,
            Description = change.Description ?? "",
            CreatedAt = now,
            CreatedBy = change.By,
            Quotas = Checked(change.Quotas),
        };
    }

    private static ProjectQuotas Checked(ProjectQuotas? quotas)
    {
        quotas ??= ProjectQuotas.Unlimited;
        List<string> problems = [];
        foreach (var (accelerator, slots) in quotas.Slots ?? new Dictionary<string, int>())
        {
            if (!Accelerators.Contains(accelerator))
                problems.Add(
                    $"slots: expected the accelerator {string.Join(" or ", Accelerators)}, got '{accelerator}'."
                );
            if (slots < 0)
                problems.Add($"slots.{accelerator}: expected 0 or more, got {slots}.");
        }
        if (quotas.QueuedTasks < 0)
            problems.Add($"queuedTasks: expected 0 or more, got {quotas.QueuedTasks}.");
        if (quotas.StoredBytes < 0)
            problems.Add($"storedBytes: expected 0 or more, got {quotas.StoredBytes}.");

        return problems.Count == 0
            ? quotas
            : throw new InvalidInputException(string.Join(' ', problems));
    }

    private static ProjectSnapshot Share(
        ProjectTable table,
        ProjectSnapshot project,
        ProjectShare share
    )
    {
        if (table.OwnerOf(share.Name) != project.Name)
            throw new InvalidInputException(
                $"Project '{project.Name}' can share only its own resources, but '{share.Name}' belongs to project '{table.OwnerOf(share.Name)}'."
            );
        if (!table.Exists(share.With))
            throw NotFound(share.With);
        if (share.With == project.Name)
            throw new InvalidInputException(
                $"'{share.Name}' already belongs to project '{share.With}'. Share it with a different project."
            );
        if (project.Shares.Contains(share))
            return project;
        if (table.SharedWith(share.With).Count >= MaxReceivedShares)
            throw new InvalidInputException(
                $"The limit of {MaxReceivedShares} resources shared with project '{share.With}' has been reached. Revoke unused shares."
            );

        return project with
        {
            Shares = [.. project.Shares, share],
        };
    }

    private static ProjectSnapshot Unshare(ProjectSnapshot project, ProjectShare share) =>
        project.Shares.Contains(share)
            ? project with
            {
                Shares = [.. project.Shares.Where(other => other != share)],
            }
            : throw new NotFoundException(
                $"The {share.Kind.Noun()} '{share.Name}' is not shared with project '{share.With}'. List shares with 'oml project show {project.Name}'."
            );

    private static List<ProjectSnapshot> Delete(
        IEnumerable<ProjectSnapshot> others,
        IReadOnlyList<ApiKeySnapshot> keys,
        string name
    )
    {
        if (name == ProjectSnapshot.DefaultName)
            throw new InvalidInputException("The default project cannot be deleted.");

        // Roles and shares that outlived the project would apply to a later project with the same name.
        if (keys.FirstOrDefault(key => key.ProjectRoles?.ContainsKey(name) == true) is { } member)
            throw new ConflictException(
                $"Project '{name}' cannot be deleted: key '{member.Name}' ({member.Id}) has a role in it. Revoke the key first."
            );
        return
        [
            .. others.Select(other =>
                other with
                {
                    Shares = [.. other.Shares.Where(share => share.With != name)],
                }
            ),
        ];
    }
}
