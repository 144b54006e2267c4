using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Security;

/// <summary>Authorizes requests whose body, not their URL, determines the project and the resources that they write.</summary>
internal static class Submissions
{
    /// <summary>Chooses a task's project, and checks that the caller may submit the task there.</summary>
    /// <param name="id">The ID that the caller chose or the server generated.</param>
    /// <param name="uses">The resources that the task's document names.</param>
    /// <returns>The ID with the project's prefix.</returns>
    public static async Task<string> AuthorizeAsync(
        HttpContext context,
        string id,
        IEnumerable<ResourceUse> uses
    )
    {
        var projects = context.RequestServices.GetRequiredService<IProjects>();
        var project = projects.Any
            ? ChooseProject(context, projects, id, [.. uses])
            : ProjectSnapshot.DefaultName;
        var qualified = projects.Qualify(project, id);
        if (qualified != id && qualified.Length > ResourceName.MaxLength)
            throw RequestException.Invalid(
                $"The ID '{id}' is too long for project '{project}': expected at most {ResourceName.MaxLength} characters including the prefix '{project}.', got {qualified.Length}."
            );

        Caller.Require(context, ResourceKind.Task, qualified);
        projects.Require(qualified, uses);
        await RequireScopeAsync(context, uses);
        return qualified;
    }

    /// <summary>Throws if the caller's key is limited to some models and a resource belongs to another model.</summary>
    public static Task RequireScopeAsync(HttpContext context, IEnumerable<ResourceUse> uses) =>
        context
            .RequestServices.GetRequiredService<ModelScopeGuard>()
            .RequireAsync(Caller.Of(context).Grant, uses, context.RequestAborted);

    /// <summary>
    /// Returns the project of what the task writes. A task that writes nothing runs in the project of its ID's prefix, or else in
    /// the first of the caller's projects that may read everything, preferring the owners of the resources.
    /// </summary>
    private static string ChooseProject(
        HttpContext context,
        IProjects projects,
        string id,
        List<ResourceUse> uses
    )
    {
        if (uses.Exists(use => use.IsWrite))
            return projects.OwnerOf(uses.Find(use => use.IsWrite).Name);
        if (projects.OwnerOf(id) is not ProjectSnapshot.DefaultName and var named)
            return named;

        var caller = Caller.Of(context).Grant;
        var permission = RouteRule.Of(context.GetEndpoint()).Rule.Any;
        var candidates = uses.Select(use => projects.OwnerOf(use.Name))
            .Concat(projects.Names)
            .Where(project => caller.Has(permission, project))
            .ToList();
        return candidates.Find(project => uses.TrueForAll(use => projects.Permits(project, use)))
            ?? candidates.FirstOrDefault(ProjectSnapshot.DefaultName);
    }
}
