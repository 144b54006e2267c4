namespace OrleansMl.LifecycleApp;

/// <summary>The second release renames Km.</summary>
internal sealed record RenamedParcel(
    string Customer,
    double Distance,
    double Kg,
    double Floor,
    double Price
);
