using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Audit;

/// <summary>The page of the audit log.</summary>
internal static class AuditPages
{
    public static void Map(RouteGroupBuilder pages) =>
        pages
            .MapGet("/audit", context => Page.WriteAsync<AuditList>(context))
            .Needs(OperationAccess.ReadAuditLog)
            .FiltersByProject();
}
