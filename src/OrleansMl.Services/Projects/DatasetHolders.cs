using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Privacy;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Projects;

/// <summary>Keeps the holds on a shared dataset from revealing the names of other projects' models, views and tasks.</summary>
public static class DatasetHolders
{
    private const string Hidden = "another project";

    /// <summary>Describes a holder to the dataset's owner: by name within the dataset's project, otherwise by its project.</summary>
    public static string DescribeHolder(this IProjects projects, string dataset, DatasetHold hold)
    {
        var project = ProjectOf(projects, hold);
        return project == projects.OwnerOf(dataset) ? hold.Holder : $"project '{project}'";
    }

    /// <summary>Hides the holders in projects that a caller may not read.</summary>
    /// <param name="projects">The cluster's projects.</param>
    /// <param name="caller">The caller; null for a call from a silo, which sees all holders.</param>
    public static DatasetSnapshot HideHolders(
        this IProjects projects,
        DatasetSnapshot dataset,
        AccessGrant? caller
    )
    {
        if (caller is null || !projects.Any)
            return dataset;

        var holds = dataset.Holds.Select(hold =>
            caller.Has(Permission.Read, ProjectOf(projects, hold))
                ? hold
                : hold with
                {
                    Holder = Hidden,
                }
        );
        return dataset with
        {
            Holds = [.. holds.Distinct()],
            Privacy = dataset.Privacy is { } privacy ? projects.HideRuns(privacy, caller) : null,
        };
    }

    /// <summary>Replaces the runs in a ledger that a caller may not read with the names of their projects.</summary>
    public static DatasetPrivacy HideRuns(
        this IProjects projects,
        DatasetPrivacy privacy,
        AccessGrant? caller
    )
    {
        var charges = privacy.Charges.Select(charge =>
            projects.OwnerOf(charge.Run) is var project
            && caller?.Has(Permission.Read, project) is false
                ? charge with
                {
                    Run = $"project '{project}'",
                    By = "",
                }
                : charge
        );
        return privacy with { Charges = [.. charges] };
    }

    // A holder is KIND/NAME, and may continue with '@'.
    private static string ProjectOf(IProjects projects, DatasetHold hold) =>
        projects.OwnerOf(hold.Holder.Split('@')[0].Split('/', 2)[^1]);
}
