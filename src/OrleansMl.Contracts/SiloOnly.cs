namespace OrleansMl.Contracts;

/// <summary>
/// The compiler error that an application gets if it calls a grain method that is for our silos only. Such a method cannot be internal,
/// because Orleans would then give an application's call filters no <c>ImplementationMethod</c>.
/// </summary>
internal static class SiloOnly
{
    public const string Id = "OML0001";

    public const string Message = "Only OrleansMl's silos may call this method.";
}
