using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Keys;

/// <summary>The pages of API keys. A secret appears only in the response that created it, never in a URL.</summary>
internal static class KeyPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var keys = pages.MapGroup("/keys").Needs(OperationAccess.ManageKeys).ChecksProject();
        keys.MapGet("/", context => Page.WriteAsync<KeyList>(context)).FiltersByProject();
        keys.MapGet("/new", context => Page.WriteAsync<CreateKey>(context)).FiltersByProject();
        keys.MapPost("/new", CreateAsync).Audited("key.create", "key");
        keys.MapGet("/{id}/revoke", ConfirmAsync);
        keys.MapPost("/{id}/revoke", RevokeAsync).Audited("key.revoke", "key", "id");
    }

    private static async Task CreateAsync(TimeProvider time, HttpContext context)
    {
        var form = await ConsoleForm.ReadAsync(context);
        ApiKeyResponse created;
        try
        {
            created = await KeyEndpoints.CreateKeyAsync(
                KeyForm.Read(form, time.GetUtcNow()),
                context
            );
        }
        catch (Exception error)
            when (error is RequestException or InvalidInputException or ConflictException)
        {
            var failure = ErrorResult.Of(error);
            AuditTrail.Fail(context, failure);
            context.Response.StatusCode = failure.Status;
            await Page.WriteAsync<CreateKey>(
                context,
                new()
                {
                    [nameof(CreateKey.Form)] = form,
                    [nameof(CreateKey.Error)] = failure.Body.Error,
                }
            );
            return;
        }

        AuditTrail.AddDetail(context, "from the console");
        await Page.WriteAsync<KeyCreated>(
            context,
            new() { [nameof(KeyCreated.Created)] = created }
        );
    }

    private static async Task ConfirmAsync(string id, HttpContext context) =>
        await Page.WriteAsync<RevokeKey>(
            context,
            new() { [nameof(RevokeKey.Key)] = await KeyEndpoints.FindAsync(id, context) }
        );

    private static async Task RevokeAsync(
        string id,
        IOptions<KeyRingOptions> ring,
        HttpContext context
    )
    {
        await ConsoleForm.ReadAsync(context);
        var revoked = await KeyEndpoints.RevokeAsync(id, ring, context);
        AuditTrail.AddDetail(context, "from the console");

        // No redirect: the viewer may have revoked the session's own key, and must learn of silos that have not confirmed.
        await Page.WriteAsync<RevokeKey>(
            context,
            new() { [nameof(RevokeKey.Key)] = revoked.Key, [nameof(RevokeKey.Result)] = revoked }
        );
    }
}
