using System.Net;
using Orleans;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>The form in which an <see cref="OrleansMlException"/> crosses silos.</summary>
[GenerateSerializer]
[Alias("oml.OrleansMlException")]
internal readonly record struct OrleansMlExceptionSurrogate(
    [property: Id(0)] HttpStatusCode? Status,
    [property: Id(1)] string Code,
    [property: Id(2)] string Message,
    [property: Id(3)] ApiErrorDetail[] Details,
    [property: Id(4)] string? Reason,
    [property: Id(5)] TimeSpan? RetryAfter,
    [property: Id(6)] string? Cause,
    [property: Id(7)] string? StackTrace
);
