using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Scoring;
using OrleansMl.Gateway.Scoring.Schedules;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Schedules;

/// <summary>The pages of schedules and scoring jobs.</summary>
internal static class SchedulePages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var schedules = pages
            .MapGroup("/schedules")
            .Needs(OperationAccess.ReadSchedule)
            .On(ResourceKind.Schedule, "schedule");
        schedules
            .MapGet("/", context => Page.WriteAsync<ScheduleList>(context))
            .Needs(OperationAccess.ListSchedules)
            .FiltersByProject();
        schedules.MapGet("/{schedule}", ShowAsync);
        MapChange(schedules, "run", (name, form, context) =>
            ScheduleEndpoints.FireAsync(name, form["commandId"], context)
        );
        MapChange(schedules, "pause", (name, _, context) =>
            ScheduleEndpoints.PauseAsync(name, paused: true, context)
        );
        MapChange(schedules, "resume", (name, _, context) =>
            ScheduleEndpoints.PauseAsync(name, paused: false, context)
        );

        pages
            .MapGet("/jobs/{id}", ShowJobAsync)
            // Stricter than the API, which also admits predictors.
            .Needs(Permission.Read, ModelScope.Checked)
            .On(ResourceKind.Task, "id");
    }

    private static async Task ShowAsync(string schedule, HttpContext context) =>
        await Page.WriteAsync<ScheduleView>(
            context,
            new()
            {
                [nameof(ScheduleView.Schedule)] = await ScheduleEndpoints.GetAsync(
                    schedule,
                    context
                ),
            }
        );

    private static async Task ShowJobAsync(string id, HttpContext context) =>
        await Page.WriteAsync<ScoringJobView>(
            context,
            new() { [nameof(ScoringJobView.Job)] = await JobEndpoints.FindAsync(id, context) }
        );

    private static void MapChange(
        RouteGroupBuilder schedules,
        string name,
        Func<string, IFormCollection, HttpContext, Task> change
    ) =>
        schedules
            .MapPost($"/{{schedule}}/{name}", async (string schedule, HttpContext context) =>
            {
                await change(schedule, await ConsoleForm.ReadAsync(context), context);
                AuditTrail.AddDetail(context, "from the console");
                Page.SeeOther(context, $"{ConsoleEndpoints.Root}/schedules/{schedule}");
            })
            .Needs(OperationAccess.ControlSchedule)
            .Audited($"schedule.{name}", "schedule", "schedule");
}
