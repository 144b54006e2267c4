namespace OrleansMl.LifecycleApp;

/// <summary>The class of the first release.</summary>
internal sealed record Parcel(string Customer, double Km, double Kg, double Floor, double Price);
