using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Primitives;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.ActionForms;

/// <summary>Serves the page of an <see cref="ActionForm"/>: validates its values, asks for confirmation, and shows errors in place.</summary>
internal static class ActionPages
{
    // URL encoding can triple the size of a document.
    private const int MaxFormBytes = 1 << 20;

    /// <summary>Maps an action's page.</summary>
    /// <param name="pages">The console's routes.</param>
    /// <param name="route">The page's route. A parameter <c>model</c> names the model whose project decides on access.</param>
    /// <param name="access">The requirement of the API route that the action calls.</param>
    /// <param name="describe">Returns the form for a request.</param>
    public static void MapAction(
        this RouteGroupBuilder pages,
        string route,
        AccessRequirement access,
        Func<HttpContext, Task<ActionForm>> describe
    )
    {
        var group = pages.MapGroup(route);
        if (route.Contains("{model}", StringComparison.Ordinal))
        {
            group.On(ResourceKind.Model, "model").OwnerOnly();
        }
        else
        {
            group.FiltersByProject();
            if (access.Scope is ModelScope.Route)
                access = access with { Scope = ModelScope.Checked };
        }

        group.MapGet("", context => ShowAsync(context, describe)).Needs(access);

        // The API's route authorizes and audits the change, so a denied attempt is recorded as it is there.
        group
            .MapPost("", context => SubmitAsync(context, route, describe))
            .Needs(access with { Any = Permission.Read });
    }

    /// <summary>Maps the page of an action whose form depends only on the request.</summary>
    public static void MapAction(
        this RouteGroupBuilder pages,
        string route,
        AccessRequirement access,
        Func<HttpContext, ActionForm> describe
    ) => pages.MapAction(route, access, context => Task.FromResult(describe(context)));

    private static async Task ShowAsync(
        HttpContext context,
        Func<HttpContext, Task<ActionForm>> describe
    )
    {
        var input = ActionInput.Initial(context, await describe(context));
        await WriteAsync(
            context,
            input.Form.IsTemplate ? new(input) : await CheckAsync(context, input)
        );
    }

    private static async Task SubmitAsync(
        HttpContext context,
        string route,
        Func<HttpContext, Task<ActionForm>> describe
    )
    {
        var read = await ReadValuesAsync(context);
        var input = ActionInput.Submitted(context, await describe(context), read);
        var step = read("step").ToString();
        var isConfirmed = input.Form.ReviewButton is null || read("reviewed") == input.Id;
        ActionState? state;
        if (step == "run" && isConfirmed)
        {
            state = await RunAsync(context, input);
            if (state is null)
                return;

            RequireAccess(context, route);
        }
        else
        {
            RequireAccess(context, route);
            state =
                step == "check"
                    ? await CheckAsync(context, input)
                    : await ReviewAsync(context, input);
        }

        await WriteAsync(context, state);
        if (IsUpload(context))
            await UnreadBodyDrain.DrainAsync(
                context,
                context.RequestServices.GetRequiredService<TimeProvider>()
            );
    }

    // An upload's body is passed on unread, so its script sends the values in the query.
    private static async Task<Func<string, StringValues>> ReadValuesAsync(HttpContext context)
    {
        if (IsUpload(context))
        {
            await ConsoleForm.RequireHeaderTokenAsync(context);
            return name => context.Request.Query[name];
        }

        var form = await ConsoleForm.ReadAsync(context, MaxFormBytes);
        return name => form[name];
    }

    /// <summary>Checks whether a request carries files, and not only their names.</summary>
    public static bool IsUpload(HttpContext context) =>
        context.Request.ContentType?.StartsWith("multipart/", StringComparison.OrdinalIgnoreCase)
        == true;

    private static void RequireAccess(HttpContext context, string route)
    {
        var model = context.Request.RouteValues["model"] as string ?? "";
        var site = context.RequestServices.GetRequiredService<SiteMap>();
        if (site.FindDenial(Caller.Of(context), route.TrimStart('/'), model) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    private static async Task<ActionState> CheckAsync(HttpContext context, ActionInput input)
    {
        if (input.Missing is not null)
            return new(input);

        try
        {
            return new(input) { Plan = await input.Form.Plan(input) };
        }
        catch (Exception error) when (FindRejection(context, error) is { } rejection)
        {
            return new(input) { Error = rejection.Body };
        }
    }

    private static async Task<ActionState> ReviewAsync(HttpContext context, ActionInput input) =>
        (await TryAsync(context, input, async plan => new(input)
                {
                    Plan = plan,
                    Review = plan.Review is null ? null : await plan.Review(),
                    IsSubmitted = true,
                }))!;

    /// <summary>Returns null if the action succeeded and has written the response.</summary>
    private static Task<ActionState?> RunAsync(HttpContext context, ActionInput input) =>
        TryAsync(context, input, async plan =>
        {
            await plan.Run();
            return null;
        });

    private static async Task<ActionState?> TryAsync(
        HttpContext context,
        ActionInput input,
        Func<ActionPlan, Task<ActionState?>> step
    )
    {
        ActionPlan? plan = null;
        try
        {
            if (input.Missing is { } field)
                throw RequestException.Invalid($"{field.Label}: expected a value, got none.");

            plan = await input.Form.Plan(input);
            return await step(plan);
        }
        catch (Exception error) when (FindRejection(context, error) is { } rejection)
        {
            context.Response.StatusCode = rejection.Status;
            return new(input)
            {
                Plan = plan,
                Error = rejection.Body,
                IsSubmitted = true,
            };
        }
    }

    // An internal error goes to the error page, which logs it and shows its trace ID.
    private static ErrorResult? FindRejection(HttpContext context, Exception error) =>
        !context.RequestAborted.IsCancellationRequested
        && ErrorResult.Of(error) is { IsInternal: false } result
            ? result
            : null;

    private static Task WriteAsync(HttpContext context, ActionState state) =>
        Page.WriteAsync<ActionView>(context, new() { [nameof(ActionView.State)] = state });
}
