using Microsoft.ML.Data;

namespace OrleansMl.Benchmarks.Samples;

#pragma warning disable CS0649 // ML.NET assigns the fields by reflection.

/// <summary>A row of the taxi sample, with fields, as published.</summary>
internal sealed class Trip
{
    [LoadColumn(0)]
    public string VendorId = "";

    [LoadColumn(1)]
    public string RateCode = "";

    [LoadColumn(2)]
    public float PassengerCount;

    [LoadColumn(3)]
    public float TripTime;

    [LoadColumn(4)]
    public float TripDistance;

    [LoadColumn(5)]
    public string PaymentType = "";

    [LoadColumn(6)]
    public float FareAmount;
}
