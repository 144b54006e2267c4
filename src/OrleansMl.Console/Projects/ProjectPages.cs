using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Projects;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Projects;

/// <summary>The pages of projects, which exist once a project has been created.</summary>
internal static class ProjectPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var projects = pages.MapGroup("/projects").Needs(OperationAccess.ReadProjects);
        projects.MapGet("/", ListAsync).FiltersByProject();
        projects.MapGet("/{project}", ShowAsync).ChecksProject();
    }

    private static async Task ListAsync(IProjects all, HttpContext context)
    {
        RequireAny(all);
        var projects = await ProjectEndpoints.ListAsync(context);
        await Page.WriteAsync<ProjectList>(
            context,
            new() { [nameof(ProjectList.Items)] = projects }
        );
    }

    private static async Task ShowAsync(string project, IProjects all, HttpContext context)
    {
        RequireAny(all);
        var details = await ProjectEndpoints.GetAsync(project, context);
        await Page.WriteAsync<ProjectView>(
            context,
            new() { [nameof(ProjectView.Details)] = details }
        );
    }

    private static void RequireAny(IProjects projects)
    {
        if (!projects.Any)
            throw new NotFoundException(
                "This cluster has no projects. An administrator can create one with 'oml project create NAME'."
            );
    }
}
