using Microsoft.AspNetCore.Http;

namespace OrleansMl.Gateway.Security;

/// <summary>Metadata of endpoints that accept a browser's session. It is used only for requests without a key or token.</summary>
internal interface ISessionReader
{
    /// <summary>Returns the user of the request's session; null if there is no session or it has ended.</summary>
    Task<Caller?> ReadAsync(HttpContext context);
}
