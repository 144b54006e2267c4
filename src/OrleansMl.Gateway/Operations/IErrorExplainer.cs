using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Operations;

/// <summary>Knows a cause of errors on the routes of other subjects.</summary>
internal interface IErrorExplainer
{
    /// <summary>Returns a more helpful error, or the same one.</summary>
    Task<Exception> ExplainAsync(HttpContext context, Exception error);
}
