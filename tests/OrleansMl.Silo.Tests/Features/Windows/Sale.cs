namespace OrleansMl.Silo.Tests.Features.Windows;

/// <summary>A row of a generated table. <paramref name="Position"/> is its place in the table and not a column.</summary>
internal sealed record Sale(
    int Position,
    long Shop,
    DateTime Sold,
    DateTime? Booked,
    string? Receipt,
    double? Amount,
    long? Units,
    string? City,
    DateTime? Due,
    bool? Paid
);
