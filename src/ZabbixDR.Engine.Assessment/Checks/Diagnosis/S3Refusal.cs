using System.Text.RegularExpressions;

namespace ZabbixDR.Engine.Checks.Diagnosis;

/// <summary>
/// Why an object store refused a request, by the code in its answer (Amazon S3 API reference, error responses).
/// pgBackRest prints the answer.
/// </summary>
/// <param name="Id">The second part of the check's id.</param>
/// <param name="Finding">What is wrong.</param>
/// <param name="Remedy">What to do.</param>
internal sealed partial record S3Refusal(string Id, Func<ObjectStoreOnNode, string> Finding, string Remedy)
{
    private const string Correct =
        "Correct the topology file, then run Install-PgBackRestConfiguration.";

    private static readonly Dictionary<string, S3Refusal> s_byCode = new(StringComparer.Ordinal)
    {
        ["InvalidAccessKeyId"] = new("key-unknown", store => $"{store.Endpoint} does not know the access key", Correct),
        ["SignatureDoesNotMatch"] = new(
            "secret-wrong",
            store => $"{store.Endpoint} knows the access key, but the secret on the node is wrong",
            Correct),
        ["NoSuchBucket"] = new(
            "bucket-missing",
            store => $"{store.Endpoint} has no bucket {store.Bucket}",
            $"Create the bucket. If its name is wrong: {Correct}"),
        ["AuthorizationHeaderMalformed"] = new(
            "region-wrong",
            store => $"{store.Endpoint} expects a region other than {store.Region}",
            $"The response in Evidence names the region. {Correct}"),
        ["PermanentRedirect"] = new(
            "region-wrong",
            store => $"the bucket {store.Bucket} is in a region other than {store.Region}",
            $"The response in Evidence names the endpoint. {Correct}"),
        ["RequestTimeTooSkewed"] = new(
            "clock-skew",
            store => $"the clock of the node differs too much from the clock of {store.Endpoint}",
            "See chronyc tracking or timedatectl on the node."),
        ["AccessDenied"] = new(
            "denied",
            store => $"the access key is not allowed to list the bucket {store.Bucket}",
            "Its policy must allow s3:ListBucket for the bucket, and s3:GetObject, s3:PutObject and s3:DeleteObject "
            + "for its content."),
    };

    /// <summary>The code and the message of the store's answer.</summary>
    public string Answer { get; private init; } = "";

    /// <summary>The refusal in an error of pgBackRest; null for other errors.</summary>
    public static S3Refusal? Find(string error)
    {
        var code = Code().Match(error).Groups[1].Value;
        return s_byCode.TryGetValue(code, out var refusal)
            ? refusal with { Answer = $"{code}: {Message().Match(error).Groups[1].Value}" }
            : null;
    }

    [GeneratedRegex("<Code>([A-Za-z]+)</Code>")]
    private static partial Regex Code();

    [GeneratedRegex("<Message>([^<]*)</Message>")]
    private static partial Regex Message();
}
