namespace OrleansMl.Silo.Tests.Security.Leaks;

internal enum Protocol
{
    Http,
    Console,
    Grpc,
    Grain,
}
